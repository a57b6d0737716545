package io.lograft.broker.host;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.host.life.ReplicaLifecycle.State;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.host.life.ReplicaLocation;
import io.lograft.broker.host.life.ReplicaRenamePlanner;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Delivers events, one at a time, to the {@link ReplicaLifecycle} of each partition name. A lifecycle exists from its
 * first event until it is over. Owned by: metadata loop, except for methods marked "any thread".
 */
final class ReplicaLifecycles {
    private record Hosted(
            ReplicaLifecycle life, StateMachineDriver<ReplicaLifecycleEvent, ReplicaLifecycleEffect> driver) {}

    private final EventLoop loop;
    private final Function<TopicPartition, StateMachineInterceptor<ReplicaLifecycleEvent, ReplicaLifecycleEffect>>
            interceptors;
    private final BiConsumer<TopicPartition, ReplicaLifecycleEffect> executor;
    private final Map<TopicPartition, Hosted> lifecycles = new LinkedHashMap<>();
    /** Publishes {@link ReplicaLifecycle#hasUnusableFiles} to other threads. */
    private final Set<TopicPartition> withUnusableFiles = ConcurrentHashMap.newKeySet();

    private final ReplicaRenamePlanner renames = new ReplicaRenamePlanner(this::find);

    private final Queue<ReplicaRenamePlanner.Step> dueSteps = new ArrayDeque<>();
    private boolean isTakingSteps;

    /** Later changes of the metadata are left to the next start. */
    private volatile boolean isStopping;

    ReplicaLifecycles(
            EventLoop loop,
            Function<TopicPartition, StateMachineInterceptor<ReplicaLifecycleEvent, ReplicaLifecycleEffect>>
                    interceptors,
            BiConsumer<TopicPartition, ReplicaLifecycleEffect> executor) {
        this.loop = loop;
        this.interceptors = interceptors;
        this.executor = executor;
    }

    void on(TopicPartition name, ReplicaLifecycleEvent event) {
        runSteps(List.of(new ReplicaRenamePlanner.Step(name, event)));
    }

    /** Tells all lifecycles that the broker is admitted, and where the metadata has its replicas. */
    void admitted(Map<PartitionId, DirectoryId> known) {
        for (TopicPartition name : List.copyOf(lifecycles.keySet())) {
            on(name, new ReplicaLifecycleEvent.Admitted(known));
            renames.admitted(name);
        }
    }

    /** Asks for a replica. If its files have another name, they are renamed first. */
    void wanted(DesiredReplicaState spec, DirectoryId directory) {
        renames.wanted(new ReplicaLifecycleEvent.Wanted(spec, directory));
        runSteps(List.of());
    }

    /** Gives a replica up, under the name that its files have now. */
    void unwanted(PartitionId partition, TopicPartition name) {
        on(renames.removed(partition).orElse(name), new ReplicaLifecycleEvent.Unwanted(partition));
    }

    /** Hands a replica over to the lifecycle of its new name. */
    void renamed(TopicPartition name, ReplicaLifecycleEffect.Rename rename) {
        runSteps(renames.renamed(name, rename));
    }

    /** Frees the name that a failed rename has reserved. */
    void renameFailed(ReplicaLifecycleEffect.Rename rename) {
        renames.release(rename.to());
    }

    /**
     * Runs these steps and all that follow from them. Steps are queued, because an effect may complete at once, while
     * its lifecycle is still handling an event.
     */
    private void runSteps(List<ReplicaRenamePlanner.Step> steps) {
        dueSteps.addAll(steps);
        if (isTakingSteps) {
            return;
        }
        isTakingSteps = true;
        try {
            for (Optional<ReplicaRenamePlanner.Step> step = nextStep(); step.isPresent(); step = nextStep()) {
                deliver(step.get().name(), step.get().event());
            }
        } finally {
            isTakingSteps = false;
        }
    }

    private Optional<ReplicaRenamePlanner.Step> nextStep() {
        return Optional.ofNullable(dueSteps.poll()).or(() -> isStopping ? Optional.empty() : renames.next());
    }

    private void deliver(TopicPartition name, ReplicaLifecycleEvent event) {
        // One change of the metadata may concern thousands of replicas.
        loop.checkIn();
        Hosted hosted = lifecycles.computeIfAbsent(name, this::newLifecycle);
        hosted.driver().on(event);
        if (hosted.life().hasUnusableFiles()) {
            withUnusableFiles.add(name);
        } else {
            withUnusableFiles.remove(name);
        }
        if (hosted.life().isOver()) {
            lifecycles.remove(name);
        }
        renames.changed(name);
    }

    private Hosted newLifecycle(TopicPartition name) {
        ReplicaLifecycle life = new ReplicaLifecycle(name);
        return new Hosted(
                life,
                new StateMachineDriver<>(
                        (event, nowMs, effects) -> life.on(event, effects),
                        StateMachineDriver.Shell.of(effect -> executor.accept(name, effect)),
                        loop.clock()::nowMs,
                        interceptors.apply(name)));
    }

    Optional<ReplicaLifecycle> find(TopicPartition name) {
        return Optional.ofNullable(lifecycles.get(name)).map(Hosted::life);
    }

    Stream<ReplicaLifecycle> all() {
        return lifecycles.values().stream().map(Hosted::life);
    }

    /** Returns the replicas that are in one of these states. */
    List<ReplicaLocation> locationsIn(State first, State... more) {
        Set<State> states = EnumSet.of(first, more);
        return all().filter(life -> states.contains(life.state()))
                .flatMap(life -> life.location().stream())
                .toList();
    }

    /** Returns the names of the replicas whose files cannot be used. Any thread. */
    Stream<TopicPartition> withUnusableFiles() {
        return withUnusableFiles.stream();
    }

    /** Begins no further step of a rename. Any thread. */
    void stop() {
        isStopping = true;
    }

    /** Returns true after {@link #stop}. Any thread. */
    boolean isStopping() {
        return isStopping;
    }
}
