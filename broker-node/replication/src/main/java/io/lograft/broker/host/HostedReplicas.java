package io.lograft.broker.host;

import io.lograft.broker.cluster.ControllerLink;
import io.lograft.broker.cluster.LostReplicas;
import io.lograft.broker.cluster.ReplicaKeeper;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.LifeEffect;
import io.lograft.broker.host.life.LifeEvent;
import io.lograft.broker.host.life.LifeEvent.Obstacle;
import io.lograft.broker.host.life.Place;
import io.lograft.broker.host.life.Renames;
import io.lograft.broker.host.life.ReplicaLife;
import io.lograft.broker.host.life.ReplicaLife.State;
import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.Ports;
import io.lograft.broker.replica.runtime.ReplicaSpec;
import io.lograft.broker.statemachine.Driver;
import io.lograft.broker.statemachine.Interceptor;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the lifecycles of all replicas on this broker. It keeps one {@link ReplicaLife} for each partition name,
 * executes the effects in the log directories, and feeds the outcomes back as events. Owned by: metadata loop, except
 * for methods marked "any thread".
 */
public final class HostedReplicas implements ReplicaKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(HostedReplicas.class);
    private static final long RETRY_MS = 5_000;

    private record Hosted(ReplicaLife life, Driver<LifeEvent, LifeEffect> driver) {}

    private final ControllerLink controller;
    private final EventLoop loop;
    private final DirectoryHosts hosts;
    private final Function<TopicPartition, Interceptor<LifeEvent, LifeEffect>> interceptors;
    private final DirectoryRequests requests;
    private final DirectoryChooser chooser;
    private final Map<TopicPartition, Hosted> lives = new LinkedHashMap<>();
    /** Publishes {@link ReplicaLife#isTroubled} to other threads. */
    private final Set<TopicPartition> troubled = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Map<DirectoryId, FoundLogs>> recovered = new CompletableFuture<>();
    private final Renames renames = new Renames(this::life);

    private final Queue<Renames.Step> dueSteps = new ArrayDeque<>();
    private boolean isTakingSteps;
    private volatile Repairs repairs = (directory, id, offset) -> false;

    /** Later changes of the metadata are left to the next start. */
    private volatile boolean isStopping;

    public HostedReplicas(
            ControllerLink controller,
            EventLoop loop,
            DirectoryHosts hosts,
            Function<TopicPartition, Interceptor<LifeEvent, LifeEffect>> interceptors) {
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
        this.interceptors = interceptors;
        this.requests = new DirectoryRequests(controller, loop);
        this.chooser = new DirectoryChooser(
                controller,
                requests,
                loop,
                hosts,
                () -> placesIn(State.CHOOSING, State.OPENING, State.WAITING_FOR_ROOM),
                this::on);
    }

    // ---- events

    /**
     * Opens the logs of all directories at the same time; a directory whose logs cannot be opened fails. Any thread.
     */
    public void recover(LogConfig config) {
        Map<DirectoryId, FoundLogs> found = new LinkedHashMap<>();
        CompletableFuture<Void> all = hosts.forEachUsable(host -> {
            CompletableFuture<Void> done = new CompletableFuture<>();
            FileWork.then(
                    host.replicas().recover(config),
                    loop,
                    logs -> {
                        found.put(host.id(), logs);
                        logs.files()
                                .forEach((name, files) ->
                                        on(name, new LifeEvent.Found(host.id(), files.id(), files.condition())));
                        done.complete(null);
                    },
                    failed -> {
                        hosts.fail(host.id(), "the logs cannot be opened", failed);
                        done.complete(null);
                    });
            return done;
        });
        all.thenRun(() -> recovered.complete(found));
    }

    /** The outcome of {@link #recover}. Any thread. */
    public CompletableFuture<Map<DirectoryId, FoundLogs>> recovered() {
        return recovered;
    }

    @Override
    public void removeUnknown(Map<PartitionId, DirectoryId> known) {
        for (TopicPartition name : List.copyOf(lives.keySet())) {
            on(name, new LifeEvent.Admitted(known));
            renames.admitted(name);
        }
        hosts.usable()
                .forEach(host -> host.replicas().dropCopies(id -> !host.id().equals(known.get(id))));
        hosts.usable().forEach(host -> host.replicas().setAsideLogs().drop(id -> !known.containsKey(id)));
    }

    @Override
    public void configure(ReplicaSpec spec, DirectoryId directory) {
        if (!isStopping) {
            renames.wanted(new LifeEvent.Wanted(spec, directory));
            take(List.of());
        }
    }

    @Override
    public void remove(PartitionId partition, TopicPartition name) {
        if (!isStopping) {
            on(renames.removed(partition).orElse(name), new LifeEvent.Unwanted(partition));
            dropDamaged(partition);
        }
    }

    private void dropDamaged(PartitionId partition) {
        hosts.usable().forEach(host -> host.replicas().setAsideLogs().drop(partition));
    }

    /** Repairs the damage that readers meet, in place. */
    public interface Repairs {
        /** Returns false if the replica must not wait for a repair. Called on the metadata loop. */
        boolean offer(DirectoryId directory, PartitionId id, long offset);
    }

    /** Sets the handler for damage that readers find. Must be called before the first replica runs. */
    public void repairBy(Repairs scrubs) {
        repairs = scrubs;
    }

    /** Returns the handler for storage failures of the replicas in a directory. Any thread. */
    public Ports.StorageFailures failuresOf(DirectoryId directory) {
        return new Ports.StorageFailures() {
            @Override
            public void failed(String what, IOException cause) {
                hosts.fail(directory, what, cause);
            }

            @Override
            public void damaged(PartitionId id, TopicPartition name, IOException damage) {
                loop.execute(() -> on(name, damageOf(id, damage)));
            }

            @Override
            public void readFailed(PartitionId id, TopicPartition name, IOException failure) {
                // Damage without an offset is in an index, which no other replica can repair.
                if (!(failure instanceof CorruptLogException damage) || damage.offset() < 0) {
                    report(id, name, failure);
                    return;
                }
                loop.execute(() -> {
                    if (!repairs.offer(directory, id, damage.offset())) {
                        on(name, damageOf(id, damage));
                    }
                });
            }
        };
    }

    private LifeEvent damageOf(PartitionId id, IOException cause) {
        boolean canBeSpared = LostReplicas.canBeSpared(
                controller.image(), controller.registration().id(), id);
        return new LifeEvent.Damaged(id, DiskFault.inWords(cause), cause instanceof CorruptLogException, canBeSpared);
    }

    void on(TopicPartition name, LifeEvent event) {
        take(List.of(new Renames.Step(name, event)));
    }

    /**
     * Runs these steps and all that follow from them. Steps are queued, because an effect may complete at once, while
     * its lifecycle is still handling an event.
     */
    private void take(List<Renames.Step> steps) {
        dueSteps.addAll(steps);
        if (isTakingSteps) {
            return;
        }
        isTakingSteps = true;
        try {
            for (Optional<Renames.Step> step = nextStep(); step.isPresent(); step = nextStep()) {
                tell(step.get().name(), step.get().event());
            }
        } finally {
            isTakingSteps = false;
        }
    }

    private Optional<Renames.Step> nextStep() {
        return Optional.ofNullable(dueSteps.poll()).or(() -> isStopping ? Optional.empty() : renames.next());
    }

    private void tell(TopicPartition name, LifeEvent event) {
        // One change of the metadata may concern thousands of replicas.
        loop.checkIn();
        Hosted hosted = lives.computeIfAbsent(name, this::newLife);
        hosted.driver().on(event);
        if (hosted.life().isTroubled()) {
            troubled.add(name);
        } else {
            troubled.remove(name);
        }
        hosted.life()
                .spec()
                .filter(spec -> spec.configuration().lastUncleanEpoch() >= 0)
                .ifPresent(spec -> hosts.usable()
                        .forEach(host -> host.replicas().setAsideLogs().keepIfGivenUp(spec)));
        if (hosted.life().isInSync()) {
            dropDamaged(hosted.life().place().orElseThrow().id());
        }
        if (hosted.life().isOver()) {
            lives.remove(name);
        }
        renames.changed(name);
    }

    private Hosted newLife(TopicPartition name) {
        ReplicaLife life = new ReplicaLife(name);
        return new Hosted(
                life,
                new Driver<>(
                        (event, nowMs, effects) -> life.on(event, effects),
                        Driver.Shell.of(effect -> execute(name, effect)),
                        loop.clock()::nowMs,
                        interceptors.apply(name)));
    }

    // ---- effects

    private void execute(TopicPartition name, LifeEffect effect) {
        switch (effect) {
            case LifeEffect.InDirectory work ->
                hosts.find(work.place().directory())
                        .ifPresentOrElse(
                                host -> executeIn(host.replicas(), name, work),
                                () -> answerForAbsentDirectory(name, work));
            case LifeEffect.Choose choose -> chooser.choose(name, choose.id());
            case LifeEffect.RetryLater retry -> loop.schedule(RETRY_MS, () -> on(name, new LifeEvent.RetryDue()));
            case LifeEffect.RegisterAgain again -> controller.registerAgain(name + " is damaged here");
            case LifeEffect.Report report -> {
                switch (report.level()) {
                    case ERROR -> LOG.error("{}: {}", name, report.text());
                    case WARNING -> LOG.warn("{}: {}", name, report.text());
                    default -> LOG.info("{}: {}", name, report.text());
                }
            }
        }
    }

    private void executeIn(ReplicaHost host, TopicPartition name, LifeEffect.InDirectory effect) {
        Place place = effect.place();
        switch (effect) {
            case LifeEffect.Open open ->
                FileWork.then(
                        host.open(open.spec()),
                        loop,
                        runtime -> on(name, new LifeEvent.Opened()),
                        failed -> openFailed(name, place, failed));
            case LifeEffect.Configure configure ->
                host.replica(place.id()).ifPresent(runtime -> runtime.configure(configure.spec()));
            case LifeEffect.Halt halt ->
                FileWork.then(
                        host.replica(place.id())
                                .map(runtime -> runtime.halt(halt.reason()))
                                .orElseGet(() -> CompletableFuture.completedFuture(null)),
                        loop,
                        () -> on(
                                name,
                                new LifeEvent.Halted(controller.registration().epoch())));
            case LifeEffect.Stop stop ->
                FileWork.then(host.stop(place.id()), loop, () -> on(name, new LifeEvent.Stopped()));
            case LifeEffect.Rename rename ->
                FileWork.then(
                        host.rename(place.id(), name, rename.to()),
                        loop,
                        nothing -> take(renames.renamed(name, rename)),
                        failed -> renameFailed(name, rename, failed));
            case LifeEffect.Delete delete ->
                awaitFreeName(host.delete(name, place.id().topic()), name, place);
            case LifeEffect.SetAside aside -> awaitFreeName(host.setAside(name, place.id()), name, place);
            case LifeEffect.DropCopy drop -> host.dropCopy(place.id(), name);
            case LifeEffect.AwaitRoom await ->
                host.whenRoom(() -> loop.execute(() -> on(name, new LifeEvent.RoomFound())));
        }
    }

    private void awaitFreeName(CompletableFuture<Void> removal, TopicPartition name, Place place) {
        FileWork.then(
                removal,
                loop,
                nothing -> on(name, new LifeEvent.Deleted(place.directory())),
                failed -> deleteFailed(name, place, failed));
    }

    private void answerForAbsentDirectory(TopicPartition name, LifeEffect.InDirectory effect) {
        switch (effect) {
            case LifeEffect.Open open -> on(name, new LifeEvent.OpenFailed(Obstacle.FAILED_DIRECTORY, ""));
            case LifeEffect.Stop stop -> on(name, new LifeEvent.Stopped());
            case LifeEffect.Rename rename -> take(renames.renamed(name, rename));
            case LifeEffect.Delete _, LifeEffect.SetAside _ ->
                on(name, new LifeEvent.Deleted(effect.place().directory()));
            case LifeEffect.Configure _, LifeEffect.Halt _, LifeEffect.DropCopy _, LifeEffect.AwaitRoom _ ->
                throw new IllegalStateException(name + " was never opened: " + effect);
        }
    }

    private void openFailed(TopicPartition name, Place place, IOException failed) {
        Obstacle obstacle = switch (failed) {
            case DiskFullException full -> Obstacle.NO_ROOM;
            case ReplicaHost.OtherTopicException other -> Obstacle.FILES_OF_ANOTHER_TOPIC;
            default ->
                Ports.StorageFailures.isOfOneReplica(failed) ? Obstacle.UNUSABLE_FILES : Obstacle.FAILED_DIRECTORY;
        };
        on(name, new LifeEvent.OpenFailed(obstacle, DiskFault.inWords(failed)));
        if (obstacle == Obstacle.UNUSABLE_FILES) {
            on(name, damageOf(place.id(), failed));
        } else if (obstacle == Obstacle.FAILED_DIRECTORY) {
            hosts.fail(place.directory(), name.toString(), failed);
        }
    }

    /**
     * Handles a failed rename. Files in a failed directory keep their name until the next startup, and their replica is
     * offline under the new name.
     */
    private void renameFailed(TopicPartition name, LifeEffect.Rename rename, IOException failed) {
        boolean isOfDirectory = !(failed instanceof DiskFullException || Ports.StorageFailures.isOfOneReplica(failed));
        if (isOfDirectory && failDirectory(name, rename.place(), failed)) {
            take(renames.renamed(name, rename));
            return;
        }
        renames.release(rename.to());
        if (isOfDirectory) {
            on(name, new LifeEvent.OpenFailed(Obstacle.UNUSABLE_FILES, DiskFault.inWords(failed)));
        } else {
            openFailed(name, rename.place(), failed);
        }
    }

    /** Fails a directory, and returns true if it is offline afterwards. */
    private boolean failDirectory(TopicPartition name, Place place, IOException failed) {
        hosts.fail(place.directory(), name.toString(), failed);
        return hosts.usable().stream().noneMatch(host -> host.id().equals(place.directory()));
    }

    /** Handles a failed deletion. It is not retried in a failed directory, where the next startup finds the files. */
    private void deleteFailed(TopicPartition name, Place place, IOException failed) {
        if (DiskFault.of(failed) == DiskFault.FILE) {
            on(name, new LifeEvent.DeleteFailed(place.directory(), DiskFault.inWords(failed)));
            return;
        }
        if (failDirectory(name, place, failed)) {
            // As with a directory that could not be opened, its files must not block the replica from starting
            // elsewhere.
            on(name, new LifeEvent.Deleted(place.directory()));
        }
    }

    // ---- all lifecycles

    /** The replicas that are in one of these states. */
    public List<Place> placesIn(State first, State... more) {
        Set<State> states = EnumSet.of(first, more);
        return lives.values().stream()
                .map(Hosted::life)
                .filter(life -> states.contains(life.state()))
                .flatMap(life -> life.place().stream())
                .toList();
    }

    DirectoryRequests requests() {
        return requests;
    }

    Optional<ReplicaLife> life(TopicPartition name) {
        return Optional.ofNullable(lives.get(name)).map(Hosted::life);
    }

    /**
     * Describes the full disks and the replicas that need an operator. Returns an empty string if there are none. Any
     * thread.
     */
    public String note() {
        Stream<String> failed = hosts.usable().stream()
                .flatMap(host -> host.replicas().replicas().stream())
                .filter(PartitionRuntime::hasFailed)
                .map(PartitionRuntime::name);
        return Stream.of(
                        listed(
                                "disk full, records are refused: ",
                                hosts.full().stream().map(host -> host.storage().toString())),
                        listed(
                                "offline replicas (see the broker's log): ",
                                Stream.concat(failed, troubled.stream().map(TopicPartition::toString))
                                        .sorted()))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("; "));
    }

    private static Optional<String> listed(String heading, Stream<String> names) {
        return Optional.of(names.collect(Collectors.joining(", ")))
                .filter(all -> !all.isEmpty())
                .map(heading::concat);
    }

    /**
     * Closes all logs, and marks the directories that need no recovery; fails where a log cannot be closed. Any thread.
     */
    public CompletableFuture<Void> stopCleanly() {
        isStopping = true;
        return recovered.thenCompose(found -> hosts.forEachUsable(
                host -> host.replicas().closeLogs().thenComposeAsync(closed -> markIfSound(host), loop)));
    }

    private CompletableFuture<Void> markIfSound(DirectoryHosts.Host host) {
        boolean isSound = hosts.usable().contains(host)
                && lives.values().stream().allMatch(hosted -> hosted.life().allowsCleanStopOf(host.id()));
        return isSound ? host.replicas().markClean() : CompletableFuture.completedFuture(null);
    }
}
