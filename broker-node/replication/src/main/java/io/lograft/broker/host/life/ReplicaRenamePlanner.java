package io.lograft.broker.host.life;

import io.lograft.model.PartitionId;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Plans the renaming of this broker's replicas when their topics change names, and passes each replica to the
 * {@link ReplicaLifecycle} that manages its new name.
 *
 * <p>Names change because a deleted topic gets a unique internal name (its sealed name) while it finishes uploading to
 * remote storage, and a regular name again if it is restored. After several deletions and restores, a broker that was
 * down may even find that topics have swapped names.
 *
 * <p>A replica has one name at a time, and gets a name only after the previous holder has released it. While it waits,
 * the replica takes its sealed name, which no other topic can need. That frees its old name, so a swap cannot deadlock.
 * Owned by: metadata loop.
 */
public final class ReplicaRenamePlanner {
    /** An event for the lifecycle of a partition name. */
    public record Step(TopicPartition name, ReplicaLifecycleEvent event) {}

    private final Function<TopicPartition, Optional<ReplicaLifecycle>> lifecycles;
    private final Map<PartitionId, TopicPartition> currentNames = new HashMap<>();
    /** The events not yet delivered to the lifecycle of the replica's new name. */
    private final Map<PartitionId, ReplicaLifecycleEvent.Wanted> undelivered = new HashMap<>();
    /** The names that files are about to get. */
    private final Set<TopicPartition> reserved = new HashSet<>();
    /** The replicas to check again when the lifecycle of a name changes. */
    private final Map<TopicPartition, Set<PartitionId>> waiting = new HashMap<>();

    private final SequencedSet<PartitionId> due = new LinkedHashSet<>();

    public ReplicaRenamePlanner(Function<TopicPartition, Optional<ReplicaLifecycle>> lifecycles) {
        this.lifecycles = lifecycles;
    }

    /** Records which replicas have files under this name after startup, once unclaimed files are being deleted. */
    public void admitted(TopicPartition name) {
        lifecycle(name).replicasWithFiles().forEach(id -> currentNames.putIfAbsent(id, name));
        lifecycle(name).claimingReplicas().forEach(id -> currentNames.put(id, name));
    }

    public void wanted(ReplicaLifecycleEvent.Wanted wanted) {
        undelivered.put(wanted.spec().id(), wanted);
        due.add(wanted.spec().id());
    }

    /** Records that a replica is no longer assigned here. Returns the name of the lifecycle to notify. */
    public Optional<TopicPartition> removed(PartitionId id) {
        undelivered.remove(id);
        due.add(id);
        return Optional.ofNullable(currentNames.get(id));
    }

    /** Returns the steps that transfer renamed files to the lifecycle of their new name. */
    public List<Step> renamed(TopicPartition from, ReplicaLifecycleEffect.Rename done) {
        PartitionId id = done.location().id();
        currentNames.put(id, done.to());
        release(done.to());
        Step left = new Step(from, new ReplicaLifecycleEvent.Renamed());
        Step arrived = new Step(
                done.to(),
                new ReplicaLifecycleEvent.Found(done.location().directory(), Optional.of(id), done.condition()));
        return lifecycle(from).spec().isPresent()
                ? List.of(left, arrived)
                : List.of(left, arrived, new Step(done.to(), new ReplicaLifecycleEvent.Unwanted(id)));
    }

    /** Ends the reservation of a name. */
    public void release(TopicPartition name) {
        reserved.remove(name);
        changed(name);
    }

    /** Wakes the replicas that wait for this name, after its lifecycle has handled an event. */
    public void changed(TopicPartition name) {
        Optional.ofNullable(waiting.remove(name)).ifPresent(due::addAll);
    }

    /** Returns the next step, if any. The caller must run it before calling again. */
    public Optional<Step> next() {
        Optional<Step> step = Optional.empty();
        while (step.isEmpty() && !due.isEmpty()) {
            step = stepOf(due.removeFirst());
        }
        return step;
    }

    private Optional<Step> stepOf(PartitionId id) {
        TopicPartition currentName = currentNames.get(id);
        if (currentName != null
                && !lifecycle(currentName).claimingReplicas().contains(id)
                && !lifecycle(currentName).replicasWithFiles().contains(id)) {
            currentNames.remove(id);
            return stepOf(id);
        }
        ReplicaLifecycleEvent.Wanted wanted = undelivered.get(id);
        if (wanted == null) {
            if (currentName != null) {
                await(currentName, id);
            }
            return Optional.empty();
        }
        return currentName == null || currentName.equals(wanted.spec().name())
                ? moveIn(id, wanted)
                : moveOut(id, currentName, wanted);
    }

    private Optional<Step> moveIn(PartitionId id, ReplicaLifecycleEvent.Wanted wanted) {
        TopicPartition name = wanted.spec().name();
        if (reserved.contains(name)
                || lifecycle(name).state() == ReplicaLifecycle.State.RENAMING
                || !lifecycle(name).claimingReplicas().stream().allMatch(id::equals)) {
            await(name, id);
            return Optional.empty();
        }
        currentNames.put(id, name);
        undelivered.remove(id);
        return Optional.of(new Step(name, wanted));
    }

    private Optional<Step> moveOut(PartitionId id, TopicPartition currentName, ReplicaLifecycleEvent.Wanted wanted) {
        await(currentName, id);
        ReplicaLifecycle life = lifecycle(currentName);
        boolean isItsTurn = life.spec()
                .map(spec -> spec.id().equals(id))
                .orElseGet(() -> life.claimingReplicas().contains(id));
        if (!isItsTurn || life.state() == ReplicaLifecycle.State.RENAMING) {
            return Optional.empty();
        }
        if (!life.knows(wanted)) {
            return Optional.of(new Step(currentName, wanted));
        }
        return life.awaitsName() ? reserve(id, currentName, wanted.spec().name()) : Optional.empty();
    }

    private Optional<Step> reserve(PartitionId id, TopicPartition currentName, TopicPartition wanted) {
        TopicPartition sealed = new TopicPartition(SealedNames.of(currentName.topic(), id.topic()), id.partition());
        for (TopicPartition name : List.of(wanted, sealed)) {
            if (lifecycle(name).claimingReplicas().isEmpty()
                    && lifecycle(name).replicasWithFiles().isEmpty()
                    && reserved.add(name)) {
                return Optional.of(new Step(currentName, new ReplicaLifecycleEvent.NameReserved(name)));
            }
            await(name, id);
        }
        return Optional.empty();
    }

    private void await(TopicPartition name, PartitionId id) {
        waiting.computeIfAbsent(name, first -> new TreeSet<>()).add(id);
    }

    private ReplicaLifecycle lifecycle(TopicPartition name) {
        return lifecycles.apply(name).orElseGet(() -> new ReplicaLifecycle(name));
    }
}
