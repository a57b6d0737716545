package io.lograft.client.core.group;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.fetch.LogPlace;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Changes of the assignment that have not reached the application yet. A partition that the group gave to this member
 * gets to the application once its name and the group's offset in it are known; one that is taken back before that
 * never troubles it. The application may not commit in a lost partition, even before it learns of the loss.
 *
 * <p>Owned by: client loop.
 */
public final class PendingAssignments {

    /**
     * Where to begin.
     *
     * @param committed null where the group has committed nothing
     * @param fromNowOn where to begin without a commit, if only records written from now on are wanted
     */
    public record Start(PartitionId id, CommitPoint committed, LogPlace fromNowOn) {}

    /**
     * The start in a partition, once it is fetched: the group's offset, null for none, and the time of the group's
     * oldest commit in the topic.
     */
    private record Arrival(boolean isAsked, CommitPoint committed, long oldestMs) {
        private static final Arrival UNKNOWN = new Arrival(false, null, StartPositions.NEVER);
    }

    private final Map<PartitionId, Arrival> arriving = new HashMap<>();
    private final Set<PartitionId> lost = new HashSet<>();
    /** The topic's name under which the application reads each partition. */
    private final Map<PartitionId, String> delivered = new HashMap<>();
    /** The partitions of the running offset fetch; null while there is none. */
    private Set<PartitionId> asked;
    /** Counts revocations: offsets fetched before one may be out of date if the partition is assigned again. */
    private long takenBack;

    private long takenBackBefore;

    /** The member may read these, too. */
    public void add(Set<PartitionId> partitions) {
        partitions.forEach(partition -> arriving.put(partition, Arrival.UNKNOWN));
    }

    /** Revokes partitions; returns those that never reached the application. */
    public Set<PartitionId> takeBack(Set<PartitionId> partitions) {
        Set<PartitionId> unseen = new HashSet<>(partitions);
        unseen.retainAll(arriving.keySet());
        arriving.keySet().removeAll(unseen);
        delivered.keySet().removeAll(partitions);
        if (!unseen.isEmpty()) {
            takenBack++;
        }
        return unseen;
    }

    /** These partitions may be another member's already; returns those that the application has to be told of. */
    public Set<PartitionId> lose(Set<PartitionId> partitions) {
        Set<PartitionId> known = new TreeSet<>(partitions);
        known.removeAll(arriving.keySet());
        arriving.clear();
        takenBack++;
        lost.addAll(known);
        delivered.keySet().removeAll(partitions);
        return known;
    }

    /**
     * A topic keeps its id when it is restored under another name, so the group may see no change. Its partitions are
     * lost under the former name, and arrive again. Returns them.
     */
    public Set<PartitionId> renameBy(ClusterView view, TopicSelection subscription) {
        Set<PartitionId> renamed = new TreeSet<>();
        delivered.forEach((partition, name) -> {
            boolean hasItsName = view.topic(name)
                    .filter(topic -> topic.id().equals(partition.topic()))
                    .isPresent();
            if (!hasItsName
                    && view.topic(partition.topic())
                            .filter(topic -> subscription.covers(topic.name()))
                            .isPresent()) {
                renamed.add(partition);
            }
        });
        delivered.keySet().removeAll(renamed);
        lost.addAll(renamed);
        add(renamed);
        return renamed;
    }

    /** The application knows that it lost these. */
    public void acknowledgeLoss(Set<PartitionId> partitions) {
        lost.removeAll(partitions);
    }

    /** True where the application does not know yet that one of these is not its own any more. */
    public boolean isAnyLost(Set<PartitionId> partitions) {
        return !Collections.disjoint(lost, partitions);
    }

    /** The application reads nothing any more. */
    public void clear() {
        arriving.clear();
        lost.clear();
        delivered.clear();
        takenBack++;
    }

    /**
     * True where the group's offsets are to be asked for now; {@link #fetched} or {@link #notFetched} has to follow.
     */
    public boolean beginFetch() {
        Set<PartitionId> open = new HashSet<>();
        arriving.forEach((partition, arrival) -> {
            if (!arrival.isAsked()) {
                open.add(partition);
            }
        });
        if (asked != null || open.isEmpty()) {
            return false;
        }
        asked = open;
        takenBackBefore = takenBack;
        return true;
    }

    /** Takes the group's committed offsets, and for each topic the time of the oldest commit. */
    public void fetched(Map<PartitionId, CommitPoint> committed, Map<TopicId, Long> oldestMs) {
        if (takenBack == takenBackBefore) {
            asked.forEach(partition -> arriving.put(
                    partition,
                    new Arrival(
                            true,
                            committed.get(partition),
                            oldestMs.getOrDefault(partition.topic(), StartPositions.NEVER))));
        }
        asked = null;
    }

    /** The coordinator told nothing. */
    public void notFetched() {
        asked = null;
    }

    /** Takes out those whose names and starts are known. */
    public Map<TopicPartition, Start> deliver(ClusterView view, StartPositions beginnings) {
        Map<TopicPartition, Start> ready = new HashMap<>();
        arriving.forEach((partition, arrival) -> {
            Optional<ClusterView.Topic> topic = view.topic(partition.topic());
            boolean isKnown = topic.isPresent()
                    && partition.partition() < topic.get().partitions().size();
            if (isKnown && arrival.isAsked()) {
                String name = topic.get().name();
                delivered.put(partition, name);
                ready.put(
                        new TopicPartition(name, partition.partition()),
                        new Start(partition, arrival.committed(), beginnings.of(name, partition, arrival.oldestMs())));
            }
        });
        ready.values().forEach(start -> arriving.remove(start.id()));
        return ready;
    }

    /** The topics of the fetch that has begun. */
    public List<TopicId> askedTopics() {
        return asked.stream().map(PartitionId::topic).distinct().toList();
    }

    /** The partitions of the fetch that has begun. */
    public Set<PartitionId> askedPartitions() {
        return Set.copyOf(asked);
    }
}
