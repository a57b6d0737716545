package io.lograft.cli.reassign;

import io.lograft.client.LograftException;
import io.lograft.metadata.placement.EvenReplicaPlanner;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A proposed replica assignment that spreads partitions evenly over brokers, computed by {@link EvenReplicaPlanner}. It
 * is deterministic, and leaves an even assignment unchanged. Pure.
 *
 * @param current replicas in assignment order
 * @param proposed the same partitions with their target replicas
 */
record ReassignmentPlan(
        SortedMap<TopicPartition, List<Integer>> current, SortedMap<TopicPartition, List<Integer>> proposed) {

    /**
     * Plans. Throws LograftException with INVALID_REPLICATION_FACTOR where a partition would have more replicas than
     * there are brokers.
     *
     * @param racks of the brokers that may have replicas
     * @param replication replicas of each partition; null for as many as each has
     */
    static ReassignmentPlan of(
            SortedMap<TopicPartition, List<Integer>> current, SortedMap<Integer, String> racks, Integer replication) {
        current.forEach((partition, replicas) -> {
            int count = replication == null ? replicas.size() : replication;
            if (count < 1 || count > racks.size()) {
                throw new LograftException(
                        ErrorCode.INVALID_REPLICATION_FACTOR,
                        partition + " cannot have " + Amount.of(count, "replica") + " on "
                                + Amount.of(racks.size(), "broker") + " " + racks.keySet());
            }
        });
        SortedMap<TopicPartition, List<Integer>> proposed = EvenReplicaPlanner.of(current, racks, replication);
        proposed.replaceAll((partition, replicas) -> List.copyOf(replicas));
        return new ReassignmentPlan(
                Collections.unmodifiableSortedMap(new TreeMap<>(current)), Collections.unmodifiableSortedMap(proposed));
    }

    /** The brokers that get a replica of the partition which they do not have. */
    List<Integer> added(TopicPartition partition) {
        return proposed.get(partition).stream()
                .filter(broker -> !current.get(partition).contains(broker))
                .toList();
    }
}
