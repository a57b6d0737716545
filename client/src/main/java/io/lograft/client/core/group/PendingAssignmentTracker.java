package io.lograft.client.core.group;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.fetch.SeekTarget;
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
 * Tracks an SDK consumer's assignment changes that have not reached the application yet. A newly assigned partition is
 * handed to the application once its topic name and committed offset are known. A partition that is revoked before then
 * is never handed over. Lost partitions are tracked too, so that offset commits for them are refused even before the
 * application learns of the loss.
 *
 * <p>Owned by: client loop.
 */
public final class PendingAssignmentTracker {

    /**
     * The start position of a newly assigned partition.
     *
     * @param committed null where the group has committed nothing
     * @param fromNowOn where to begin without a commit, if only records written from now on are wanted
     */
    public record Start(
            PartitionId id, ClientTopicIncarnation incarnation, OffsetCommitEntry committed, SeekTarget fromNowOn) {}

    /**
     * The start in a partition, once it is fetched: the group's offset, null for none, and the time of the group's
     * oldest commit in the topic.
     */
    private record Arrival(boolean isFetched, OffsetCommitEntry committed, long oldestMs) {
        private static final Arrival UNKNOWN = new Arrival(false, null, LatestOffsetResetResolver.NEVER);
    }

    private final Map<PartitionId, Arrival> arriving = new HashMap<>();
    private final Set<PartitionId> lost = new HashSet<>();
    /** The topic's name under which the application reads each partition. */
    private final Map<PartitionId, String> delivered = new HashMap<>();
    /** The partitions of the running offset fetch; null while there is none. */
    private Set<PartitionId> requested;
    /** Counts revocations: offsets fetched before one may be out of date if the partition is assigned again. */
    private long revocationCount;

    private long revocationCountAtFetch;

    /** Adds newly assigned partitions. */
    public void add(Set<PartitionId> partitions) {
        partitions.forEach(partition -> arriving.put(partition, Arrival.UNKNOWN));
    }

    /** Revokes partitions; returns those that never reached the application. */
    public Set<PartitionId> revoke(Set<PartitionId> partitions) {
        Set<PartitionId> unseen = new HashSet<>(partitions);
        unseen.retainAll(arriving.keySet());
        arriving.keySet().removeAll(unseen);
        delivered.keySet().removeAll(partitions);
        if (!unseen.isEmpty()) {
            revocationCount++;
        }
        return unseen;
    }

    /** Marks partitions as lost, and returns those that the application must be notified of. */
    public Set<PartitionId> lose(Set<PartitionId> partitions) {
        Set<PartitionId> known = new TreeSet<>(partitions);
        known.removeAll(arriving.keySet());
        arriving.clear();
        revocationCount++;
        lost.addAll(known);
        delivered.keySet().removeAll(partitions);
        return known;
    }

    /**
     * Returns the partitions of this topic that the application reads under another name, after marking them as lost
     * and assigning them again.
     */
    public Set<PartitionId> assignAgainUnder(String name, TopicId topic) {
        Set<PartitionId> renamed = new TreeSet<>();
        delivered.forEach((partition, deliveredName) -> {
            if (partition.topic().equals(topic) && !deliveredName.equals(name)) {
                renamed.add(partition);
            }
        });
        delivered.keySet().removeAll(renamed);
        lost.addAll(renamed);
        add(renamed);
        return renamed;
    }

    /** Records that the application has handled the loss of these partitions. */
    public void acknowledgeLoss(Set<PartitionId> partitions) {
        lost.removeAll(partitions);
    }

    /** Returns true if one of these partitions is lost, and the application has not handled that yet. */
    public boolean isAnyLost(Set<PartitionId> partitions) {
        return !Collections.disjoint(lost, partitions);
    }

    /** Drops all partitions. */
    public void clear() {
        arriving.clear();
        lost.clear();
        delivered.clear();
        revocationCount++;
    }

    /**
     * Returns true if committed offsets must be fetched now. {@link #fetched} or {@link #notFetched} must then follow.
     */
    public boolean beginFetch() {
        Set<PartitionId> open = new HashSet<>();
        arriving.forEach((partition, arrival) -> {
            if (!arrival.isFetched()) {
                open.add(partition);
            }
        });
        if (requested != null || open.isEmpty()) {
            return false;
        }
        requested = open;
        revocationCountAtFetch = revocationCount;
        return true;
    }

    /** Takes the group's committed offsets, and for each topic the time of the oldest commit. */
    public void fetched(Map<PartitionId, OffsetCommitEntry> committed, Map<TopicId, Long> oldestMs) {
        if (revocationCount == revocationCountAtFetch) {
            requested.forEach(partition -> arriving.put(
                    partition,
                    new Arrival(
                            true,
                            committed.get(partition),
                            oldestMs.getOrDefault(partition.topic(), LatestOffsetResetResolver.NEVER))));
        }
        requested = null;
    }

    /** Records that the offset fetch has failed. */
    public void notFetched() {
        requested = null;
    }

    /** Removes and returns the partitions whose names and start positions are known. */
    public Map<TopicPartition, Start> deliver(ClientMetadataSnapshot view, LatestOffsetResetResolver beginnings) {
        Map<TopicPartition, Start> ready = new HashMap<>();
        arriving.forEach((partition, arrival) -> {
            Optional<ClientMetadataSnapshot.Topic> topic = view.topic(partition.topic());
            boolean isKnown = topic.isPresent()
                    && partition.partition() < topic.get().partitions().size();
            if (isKnown && arrival.isFetched()) {
                String name = topic.get().name();
                delivered.put(partition, name);
                ready.put(
                        new TopicPartition(name, partition.partition()),
                        new Start(
                                partition,
                                topic.get().incarnation(),
                                arrival.committed(),
                                beginnings.of(name, partition, arrival.oldestMs())));
            }
        });
        ready.values().forEach(start -> arriving.remove(start.id()));
        return ready;
    }

    /** The topics of the fetch that has begun. */
    public List<TopicId> requestedTopics() {
        return requested.stream().map(PartitionId::topic).distinct().toList();
    }

    /** The partitions of the fetch that has begun. */
    public Set<PartitionId> requestedPartitions() {
        return Set.copyOf(requested);
    }
}
