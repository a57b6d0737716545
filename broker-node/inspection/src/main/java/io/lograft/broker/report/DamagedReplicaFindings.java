package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.Operations.DamagedReplica;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * Reports corrupt replicas that are not repaired yet, as findings for the cluster, a partition or a group. Pure, except
 * for {@link #fetch}.
 */
record DamagedReplicaFindings(List<DamagedReplica> damaged) {
    private static final String START_PEERS = "start the brokers of its other replicas";

    static DamagedReplicaFindings fetch(Admin admin) {
        return new DamagedReplicaFindings(
                HealthReport.tryQuery(admin.operations()::damagedReplicas).orElse(List.of()));
    }

    /** One sentence for all replicas; empty if none is damaged. */
    Optional<String> summary() {
        List<String> locations = damaged.stream()
                .map(one -> one.partition() + " on " + location(one))
                .sorted()
                .toList();
        return locations.isEmpty()
                ? Optional.empty()
                : Optional.of(Amount.present(locations.size(), "replica") + " damaged, and not repaired yet ("
                        + Amount.some(locations) + ")");
    }

    List<Finding> ofPartition(TopicPartition partition, int leader) {
        return damaged.stream()
                .filter(one -> one.partition().equals(partition))
                .map(one -> one.brokerId() == leader
                        ? new Finding(
                                "is damaged at its leader, " + location(one)
                                        + ", so consumers and new replicas wait there",
                                START_PEERS + "; if none has these records, move the consumers to offset "
                                        + one.endOffset())
                        : new Finding("has a damaged replica on " + location(one), START_PEERS))
                .toList();
    }

    /** Returns findings for the damaged offsets that the group has not yet consumed past. */
    List<Finding> ofGroup(GroupDescription group) {
        return damaged.stream()
                .filter(one -> group.partitions().stream()
                        .anyMatch(read -> read.topicPartition().equals(one.partition())
                                && read.committed().orElse(0) < one.endOffset()))
                .map(one -> new Finding(
                        "has yet to pass damage in " + one.partition() + " on " + location(one),
                        "lograft partition explain " + one.partition().topic() + " "
                                + one.partition().partition(),
                        List.of(one.partition())))
                .toList();
    }

    private static String location(DamagedReplica one) {
        long last = one.endOffset() - 1;
        return "broker " + one.brokerId()
                + (last == one.offset() ? " at offset " + last : " at offsets " + one.offset() + " to " + last);
    }
}
