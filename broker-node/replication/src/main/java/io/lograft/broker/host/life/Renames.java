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
 * Takes each replica to the {@link ReplicaLife} of its topic's present name. The name changes when a topic is sealed or
 * restored, and a broker that was away may find that several topics have exchanged theirs.
 *
 * <p>A replica has one home, and gets a name only once the former replica of that name has moved out. If the name is
 * taken, it waits under its sealed name, which no other topic can have. So no two replicas wait for each other. Owned by:
 * metadata loop.
 */
public final class Renames {
    /** An event for the life of a name. */
    public record Step(TopicPartition name, LifeEvent event) {}

    private final Function<TopicPartition, Optional<ReplicaLife>> lives;
    private final Map<PartitionId, TopicPartition> homes = new HashMap<>();
    /** What the life of the right name has not been told yet. */
    private final Map<PartitionId, LifeEvent.Wanted> untold = new HashMap<>();
    /** The names that files are about to get. */
    private final Set<TopicPartition> reserved = new HashSet<>();
    /** The replicas that a change in the life of a name may concern. */
    private final Map<TopicPartition, Set<PartitionId>> waiting = new HashMap<>();

    private final SequencedSet<PartitionId> due = new LinkedHashSet<>();

    public Renames(Function<TopicPartition, Optional<ReplicaLife>> lives) {
        this.lives = lives;
    }

    /** After a start, the files under this name that the metadata do not claim are being deleted. */
    public void admitted(TopicPartition name) {
        life(name).remains().forEach(id -> homes.putIfAbsent(id, name));
        life(name).residents().forEach(id -> homes.put(id, name));
    }

    public void wanted(LifeEvent.Wanted wanted) {
        untold.put(wanted.spec().id(), wanted);
        due.add(wanted.spec().id());
    }

    /** The metadata no longer have the replica here. Returns the name of the life that has to hear of that. */
    public Optional<TopicPartition> removed(PartitionId id) {
        untold.remove(id);
        due.add(id);
        return Optional.ofNullable(homes.get(id));
    }

    /** Returns the steps that hand the files over to the life of their new name. */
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

    /** The life of this name has taken an event. */
    public void changed(TopicPartition name) {
        Optional.ofNullable(waiting.remove(name)).ifPresent(due::addAll);
    }

    /** Each step has to be taken before the next is asked for. */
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
