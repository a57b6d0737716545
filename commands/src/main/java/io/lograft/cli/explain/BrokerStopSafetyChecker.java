package io.lograft.cli.explain;

import io.lograft.client.ClusterDescription;
import io.lograft.client.QuorumDescription;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicDescription.Partition;
import io.lograft.model.Amount;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Checks for the CLI whether a broker can be stopped safely now. A stop is unsafe if it would leave a partition without
 * a leader or below {@code min.insync.replicas}, or the metadata quorum without a majority. It is also unsafe if a
 * partition would reach that minimum only by counting a broker whose disk or event loop hangs. Does no I/O.
 */
final class BrokerStopSafetyChecker {
    private BrokerStopSafetyChecker() {}

    /** Returns one phrase for each risk, or none if clients would notice nothing. */
    static List<String> risks(
            int broker,
            List<TopicDescription> topics,
            QuorumDescription quorum,
            List<ClusterDescription.Broker> brokers) {
        List<String> risks = new ArrayList<>();
        List<String> leaderless =
                names(topics, (topic, partition) -> partition.isr().equals(List.of(broker)));
        if (!leaderless.isEmpty()) {
            risks.add(Amount.of(leaderless.size(), "partition") + " would have no leader (" + Amount.some(leaderless)
                    + ")");
        }
        List<String> refusing = names(
                topics,
                (topic, partition) -> partition.isr().contains(broker)
                        && partition.isr().size() > 1
                        && partition.isr().size() - 1 < minimum(topic, partition));
        if (!refusing.isEmpty()) {
            risks.add(Amount.of(refusing.size(), "partition") + " would refuse records with acks=all ("
                    + Amount.some(refusing) + ")");
        }
        List<Integer> sick = brokers.stream()
                .filter(BrokerStopSafetyChecker::stallsInItsIsrs)
                .map(ClusterDescription.Broker::id)
                .toList();
        List<String> dependent = names(
                topics,
                (topic, partition) -> !sick.contains(broker)
                        && partition.isr().contains(broker)
                        && partition.isr().size() > minimum(topic, partition)
                        && partition.isr().stream()
                                        .filter(id -> !sick.contains(id))
                                        .count()
                                <= minimum(topic, partition));
        if (!dependent.isEmpty()) {
            risks.add(Amount.of(dependent.size(), "partition") + " would depend on a sick broker ("
                    + Amount.some(dependent) + ")");
        }
        boolean isVoter = quorum.voters().stream().anyMatch(voter -> voter.brokerId() == broker);
        long others = quorum.voters().stream()
                .filter(voter -> voter.brokerId() != broker && !voter.isSilent() && !voter.isStalled())
                .count();
        if (isVoter && others <= quorum.voters().size() / 2) {
            risks.add("the metadata could no longer be changed: " + others + " of "
                    + quorum.voters().size() + " voters would be left");
        }
        return risks;
    }

    /**
     * Returns whether a broker hangs but is still in its ISRs. The ISRs already reflect the health verdicts that the
     * controller acts on, and a slow disk still serves.
     */
    private static boolean stallsInItsIsrs(ClusterDescription.Broker broker) {
        return broker.sicknesses().stream()
                .filter(sickness ->
                        sickness.kind().equals("hung-disk") || sickness.kind().equals("stalled-loop"))
                .anyMatch(sickness ->
                        !sickness.isOnProbation() && !sickness.stage().equals("excluded"));
    }

    /** Returns {@code min.insync.replicas}, capped at the replica count. */
    private static int minimum(TopicDescription topic, Partition partition) {
        return Math.min(
                partition.replicas().size(),
                Integer.parseInt(topic.configs().getOrDefault("min.insync.replicas", "1")));
    }

    private static List<String> names(
            List<TopicDescription> topics, BiPredicate<TopicDescription, Partition> isAffected) {
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> isAffected.test(topic, partition))
                        .map(partition -> topic.name() + "-" + partition.number()))
                .toList();
    }
}
