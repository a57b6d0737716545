package io.lograft.cli.apply.model;

import io.lograft.access.AccessEntry;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * The state of a cluster, as far as a run needs it.
 *
 * @param hasAllQueues false if the brokers may have hidden some queues from the user
 * @param access the role members, ACLs and quotas; it never has a password
 */
public record ClusterSnapshot(
        int metadataVersion,
        Settings settings,
        SortedMap<String, Topic> topics,
        SortedMap<String, Queue> queues,
        boolean hasAllQueues,
        SchemaRegistryImage registry,
        List<AccessEntry> access) {
    /**
     * The settings of the brokers, by broker key.
     *
     * @param own those that were set for all brokers at run time
     * @param effective the values that apply; empty if the user may not read them
     * @param hidden those that every live broker overrides, so that none shows the value for all brokers
     */
    public record Settings(Map<String, String> own, Map<String, String> effective, Set<String> hidden) {
        public static final Settings UNKNOWN = new Settings(Map.of(), Map.of(), Set.of());
    }

    /**
     * A topic.
     *
     * @param mirror the mirror that still copies to it
     * @param own the settings that it does not inherit
     */
    public record Topic(
            String name,
            TopicId id,
            int partitionCount,
            int replicaCount,
            boolean isInternal,
            Optional<String> mirror,
            Map<String, String> own,
            Map<String, String> effective) {}

    /**
     * A queue.
     *
     * @param settings also those that it inherits, because brokers do not tell them apart
     * @param missingTopics those of its topics, and its dead-letter topic, that are known to be deleted
     */
    public record Queue(
            String name,
            List<String> topics,
            Map<String, String> settings,
            int workerCount,
            Set<String> missingTopics) {

        /** Returns the topics that it reads, without the deleted ones. */
        public List<String> existingTopics() {
            return topics.stream()
                    .filter(topic -> !missingTopics.contains(topic))
                    .toList();
        }
    }
}
