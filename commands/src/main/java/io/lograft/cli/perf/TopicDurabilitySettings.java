package io.lograft.cli.perf;

import io.lograft.client.TopicDescription;
import io.lograft.model.Amount;

/**
 * A topic's durability settings, which {@code perf} reports with every result, also in JSON.
 *
 * @param minInsyncReplicas {@code unknown} if the cluster does not report it
 * @param flushMode when the log is fsynced, {@code commit}, {@code quorum} or {@code os}; {@code unknown} if the cluster does not
 *     report it
 */
record TopicDurabilitySettings(int partitions, int replicationFactor, String minInsyncReplicas, String flushMode) {
    private static final String UNKNOWN = "unknown";

    static TopicDurabilitySettings of(TopicDescription topic) {
        int replicas = topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(0);
        return new TopicDurabilitySettings(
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
