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
 * Plans the renaming of local replicas when their topic is sealed or restored, and routes each to the
 * {@link ReplicaLife} of its new name. A broker that was down may find that several topics have swapped names.
 *
 * <p>A replica has one name at a time, and gets a name only after the previous holder has released it. Meanwhile it
 * waits under its sealed name, which no other topic can have. So replicas cannot deadlock. Owned by: metadata loop.
 */
public final class Renames {
    /** An event for the lifecycle of a partition name. */
    public record Step(TopicPartition name, LifeEvent event) {}

    private final Function<TopicPartition, Optional<ReplicaLife>> lives;
    private final Map<PartitionId, TopicPartition> homes = new HashMap<>();
    /** The events not yet delivered to the lifecycle of the replica's new name. */
    private final Map<PartitionId, LifeEvent.Wanted> untold = new HashMap<>();
    /** The names that files are about to get. */
    private final Set<TopicPartition> reserved = new HashSet<>();
    /** The replicas to check again when the lifecycle of a name changes. */
    private final Map<TopicPartition, Set<PartitionId>> waiting = new HashMap<>();

    private final SequencedSet<PartitionId> due = new LinkedHashSet<>();

    public Renames(Function<TopicPartition, Optional<ReplicaLife>> lives) {
        this.lives = lives;
    }

    /** Records which replicas have files under this name after startup, once unclaimed files are being deleted. */
    public void admitted(TopicPartition name) {
        life(name).remains().forEach(id -> homes.putIfAbsent(id, name));
        life(name).residents().forEach(id -> homes.put(id, name));
    }

    public void wanted(LifeEvent.Wanted wanted) {
        untold.put(wanted.spec().id(), wanted);
        due.add(wanted.spec().id());
    }

    /** Records that a replica is no longer assigned here. Returns the name of the lifecycle to notify. */
    public Optional<TopicPartition> removed(PartitionId id) {
        untold.remove(id);
        due.add(id);
        return Optional.ofNullable(homes.get(id));
    }

    /** Returns the steps that transfer renamed files to the lifecycle of their new name. */
    public List<Step> renamed(TopicPartition from, LifeEffect.Rename done) {
        PartitionId id = done.place().id();
        homes.put(id, done.to());
        release(done.to());
        Step left = new Step(from, new LifeEvent.Renamed());
        Step arrived =
                new Step(done.to(), new LifeEvent.Found(done.place().directory(), Optional.of(id), done.condition()));
        return life(from).spec().isPresent()
                ? List.of(left, arrived)
                : List.of(left, arrived, new Step(done.to(), new LifeEvent.Unwanted(id)));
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
        TopicPartition home = homes.get(id);
        if (home != null
                && !life(home).residents().contains(id)
                && !life(home).remains().contains(id)) {
            homes.remove(id);
            return stepOf(id);
        }
        LifeEvent.Wanted wanted = untold.get(id);
        if (wanted == null) {
            if (home != null) {
                await(home, id);
            }
            return Optional.empty();
        }
        return home == null || home.equals(wanted.spec().name()) ? moveIn(id, wanted) : moveOut(id, home, wanted);
    }

    private Optional<Step> moveIn(PartitionId id, LifeEvent.Wanted wanted) {
        TopicPartition name = wanted.spec().name();
        if (reserved.contains(name)
                || life(name).state() == ReplicaLife.State.RENAMING
                || !life(name).residents().stream().allMatch(id::equals)) {
            await(name, id);
            return Optional.empty();
        }
        homes.put(id, name);
        untold.remove(id);
        return Optional.of(new Step(name, wanted));
    }

    private Optional<Step> moveOut(PartitionId id, TopicPartition home, LifeEvent.Wanted wanted) {
        await(home, id);
        ReplicaLife life = life(home);
        boolean isItsTurn = life.spec()
                .map(spec -> spec.id().equals(id))
                .orElseGet(() -> life.residents().contains(id));
        if (!isItsTurn || life.state() == ReplicaLife.State.RENAMING) {
            return Optional.empty();
        }
        if (!life.knows(wanted)) {
            return Optional.of(new Step(home, wanted));
        }
        return life.awaitsName() ? reserve(id, home, wanted.spec().name()) : Optional.empty();
    }

    private Optional<Step> reserve(PartitionId id, TopicPartition home, TopicPartition wanted) {
        TopicPartition sealed = new TopicPartition(SealedNames.of(home.topic(), id.topic()), id.partition());
        for (TopicPartition name : List.of(wanted, sealed)) {
            if (life(name).residents().isEmpty() && life(name).remains().isEmpty() && reserved.add(name)) {
                return Optional.of(new Step(home, new LifeEvent.NameReserved(name)));
            }
            await(name, id);
        }
        return Optional.empty();
    }

    private void await(TopicPartition name, PartitionId id) {
        waiting.computeIfAbsent(name, first -> new TreeSet<>()).add(id);
    }

    private ReplicaLife life(TopicPartition name) {
        return lives.apply(name).orElseGet(() -> new ReplicaLife(name));
    }
}
