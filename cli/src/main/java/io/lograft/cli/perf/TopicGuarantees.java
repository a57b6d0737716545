package io.lograft.cli.perf;

import io.lograft.client.TopicDescription;
import io.lograft.model.Amount;

/**
 * The durability settings of a topic, without which no figure means anything. It is part of the runs' JSON.
 *
 * @param minInsyncReplicas as the topic has it; {@code unknown} where the cluster does not say
 * @param flushMode commit or os, as the topic has it; {@code unknown} where the cluster does not say
 */
record TopicGuarantees(int partitions, int replicationFactor, String minInsyncReplicas, String flushMode) {
    private static final String UNKNOWN = "unknown";

    static TopicGuarantees of(TopicDescription topic) {
        int replicas = topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(0);
        return new TopicGuarantees(
                topic.partitions().size(),
                replicas,
                topic.configs().getOrDefault("min.insync.replicas", UNKNOWN),
                topic.configs().getOrDefault("flush.mode", UNKNOWN));
    }

    String text() {
        return Amount.of(partitions, "partition") + ", replication factor " + replicationFactor
                + ", min.insync.replicas " + minInsyncReplicas + ", flush.mode " + flushMode;
    }
}
