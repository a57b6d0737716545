package io.lograft.cli.apply.model;

import io.lograft.access.AccessEntry;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.client.TopicSettingsDescription;
import io.lograft.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * The state of a cluster, as far as a run needs it.
 *
 * @param hasAllQueues false if the brokers may have hidden some queues from the user
 * @param brokers what topics inherit at each broker; never empty
 * @param restorableTopics the names of deleted topics that can be restored
 * @param allAccess also the blocked users, and the passwords without their secrets
 */
public record ClusterSnapshot(
        int metadataVersion,
        Settings settings,
        List<TopicSettingsDescription.Broker> brokers,
        SortedMap<String, Topic> topics,
        Set<String> restorableTopics,
        SortedMap<String, Queue> queues,
        boolean hasAllQueues,
        SchemaRegistryImage registry,
        List<AccessEntry> allAccess) {
    /** Returns the role members, ACLs and quotas. */
    public List<AccessEntry> access() {
        return allAccess.stream()
                .filter(entry -> DeclarationSection.of(entry).isPresent())
                .toList();
    }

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
     * @param inherited the other values, as one broker has them. They must not decide whether a step can delete records
     */
    public record Topic(
            String name,
            TopicId id,
            int partitionCount,
            int replicaCount,
            boolean isInternal,
            Optional<String> mirror,
            Map<String, String> own,
            Map<String, String> inherited) {

        public Map<String, String> effective() {
            Map<String, String> effective = new HashMap<>(inherited);
            effective.putAll(own);
            return effective;
        }
    }

    /**
     * A queue.
     *
     * @param settings also those that it inherits, because brokers do not tell them apart
     * @param missingTopics those of its topics, and its dead-letter topic, that are known to be deleted
     * @param areDeadLettersDenied true if the user who chose its dead-letter topic has lost a right
     */
    public record Queue(
            String name,
            List<String> topics,
            Map<String, String> settings,
            int workerCount,
            Set<String> missingTopics,
            boolean areDeadLettersDenied) {

        /** Returns the topics that it reads, without the deleted ones. */
        public List<String> existingTopics() {
            return topics.stream()
                    .filter(topic -> !missingTopics.contains(topic))
                    .toList();
        }
    }
}
