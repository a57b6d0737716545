package io.lograft.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The own settings of some topics, and what topics inherit at each broker.
 *
 * <pre>{@code
 * for (TopicSettingsDescription.Broker broker : admin.operations().describeTopicSettings(List.of("orders")).brokers()) {
 *     System.out.println(broker.id() + ": " + broker.defaults().get("retention.ms").value().orElse("unknown"));
 * }
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param topics by name; those that exist, and whose settings you may describe
 * @param restorableTopics the names that a deleted topic has which can be restored, if you may describe the cluster
 * @param brokers each broker that can have replicas; none if you may describe the settings of neither the cluster nor
 *     one of the topics
 */
public record TopicSettingsDescription(Map<String, Topic> topics, Set<String> restorableTopics, List<Broker> brokers) {
    /**
     * What was chosen for one topic.
     *
     * @param settings those that it does not inherit
     * @param wantedReplicaCount the replicas of a partition once it has the missing ones, and reassignments have ended
     * @param mirror the mirror that still copies to it
     */
    public record Topic(Map<String, String> settings, int wantedReplicaCount, Optional<String> mirror) {}

    /**
     * What topics inherit at one broker.
     *
     * @param defaults by the keys of topics
     * @param ownKeys the settings that were set for this broker alone, if you may describe the cluster's settings
     */
    public record Broker(int id, Map<String, Default> defaults, Set<String> ownKeys) {}

    /**
     * An inherited setting. A value is empty if it comes from the file of a broker that did not answer.
     *
     * @param valueWithoutAllBrokers what applies if no value is set for all brokers
     * @param isOwn true if the value was set for this broker alone, which overrides one for all brokers
     */
    public record Default(Optional<String> value, Optional<String> valueWithoutAllBrokers, boolean isOwn) {}
}
