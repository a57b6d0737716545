package io.lograft.broker.report;

import io.lograft.client.ClusterHealth;
import io.lograft.client.Operations.DamagedReplica;
import io.lograft.client.TopicDescription;
import io.lograft.model.Amount;
import io.lograft.model.Problem;
import io.lograft.model.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reports the corrupt replicas that are not repaired yet, as one finding for the cluster and one for each range. Pure. */
final class DamagedReplicaFindings {
    private static final String START_PEERS = "if a broker with another replica is down, start it";

    private DamagedReplicaFindings() {}

    /** {@code topics} tell the leaders. Damage in another topic is worded like that of a follower. */
    static List<Finding> of(ClusterHealth health, List<TopicDescription> topics) {
        List<Finding> findings = new ArrayList<>();
        if (!health.damaged().isEmpty()) {
            findings.add(summary(health.damaged())
                    .withSince(Optional.ofNullable(health.since().get(Problem.DAMAGED))));
        }
        for (DamagedReplica one : health.damaged()) {
            Finding explained = isAtLeader(one, topics)
                    ? atLeader(one)
                    : new Finding("has a damaged replica on " + location(one), START_PEERS);
            findings.add(Finding.ofPartition(Problem.DAMAGED, one.partition(), explained)
                    .at(one.brokerId())
                    .below(one.endOffset()));
        }
        return findings;
    }

    private static Finding summary(List<DamagedReplica> damaged) {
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
                .map(one -> ", and no intact copy has been found: see "
                        + ShellCommand.lograft("partition explain").argument(one.partition()))
                .orElse("");
        return Finding.ofBrokers(
                        Problem.DAMAGED,
                        damaged.stream()
                                .map(DamagedReplica::brokerId)
                                .distinct()
                                .sorted()
                                .toList(),
                        Amount.present(replicaCount, "replica") + " damaged, and not repaired yet ("
                                + Amount.some(locations) + ")")
                .withDetail(lasting);
    }

    private static boolean isAtLeader(DamagedReplica one, List<TopicDescription> topics) {
        return topics.stream()
                .filter(topic -> topic.name().equals(one.partition().topic()))
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition ->
                        partition.number() == one.partition().partition() && partition.leader() == one.brokerId());
    }

    private static Finding atLeader(DamagedReplica one) {
        String what = "is damaged at its leader, " + location(one);
        ShellCommand giveUp = ShellCommand.lograft("partition give-up-range")
                .argument(one.partition())
                .option("--offsets", one.offset() + "-" + (one.endOffset() - 1));
        return one.isUnavailable()
                ? new Finding(
                        what + ", and no intact copy has been found, so readers get an error there",
                        START_PEERS + "; otherwise accept the loss: " + giveUp)
                : new Finding(
                        what + ", so readers and new replicas wait there for the repair",
                        START_PEERS + "; if the damage stays, see what is lost: " + giveUp.flag("--dry-run"));
    }

    private static String location(DamagedReplica one) {
        long last = one.endOffset() - 1;
        return "broker " + one.brokerId()
                + (last == one.offset() ? " at offset " + last : " at offsets " + one.offset() + " to " + last);
    }
}
