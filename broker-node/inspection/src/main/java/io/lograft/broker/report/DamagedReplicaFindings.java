package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.Operations.DamagedReplica;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports corrupt replicas that are not repaired yet, as findings for the cluster, a partition or a group. Pure, except
 * for {@link #fetch}.
 */
record DamagedReplicaFindings(List<DamagedReplica> damaged) {
    private static final String START_PEERS = "if a broker with another replica is down, start it";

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
        long replicaCount = damaged.stream()
                .map(one -> Map.entry(one.partition(), one.brokerId()))
                .distinct()
                .count();
        String lasting = damaged.stream()
                .filter(DamagedReplica::isUnavailable)
                .findFirst()
                .map(one -> ", and no intact copy has been found: see " + explainCommand(one))
                .orElse("");
        return locations.isEmpty()
                ? Optional.empty()
                : Optional.of(Amount.present(replicaCount, "replica") + " damaged, and not repaired yet ("
                        + Amount.some(locations) + ")" + lasting);
    }

    List<Finding> ofPartition(TopicPartition partition, int leader) {
        return damaged.stream()
                .filter(one -> one.partition().equals(partition))
                .map(one -> one.brokerId() == leader
                        ? atLeader(one)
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
                        explainCommand(one),
                        List.of(one.partition())))
                .toList();
    }

    private static Finding atLeader(DamagedReplica one) {
        String what = "is damaged at its leader, " + location(one);
        String giveUp = "lograft partition give-up-range " + arguments(one) + " --offsets " + one.offset() + "-"
                + (one.endOffset() - 1);
        return one.isUnavailable()
                ? new Finding(
                        what + ", and no intact copy has been found, so readers get an error there",
                        START_PEERS + "; otherwise accept the loss: " + giveUp)
                : new Finding(
                        what + ", so readers and new replicas wait there for the repair",
                        START_PEERS + "; if the damage stays, see what is lost: " + giveUp + " --dry-run");
    }

    private static String explainCommand(DamagedReplica one) {
        return "lograft partition explain " + arguments(one);
    }

    private static String arguments(DamagedReplica one) {
        return one.partition().topic() + " " + one.partition().partition();
    }

    private static String location(DamagedReplica one) {
        long last = one.endOffset() - 1;
        return "broker " + one.brokerId()
                + (last == one.offset() ? " at offset " + last : " at offsets " + one.offset() + " to " + last);
    }
}
