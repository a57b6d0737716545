package io.lograft.client;

import io.lograft.model.TopicId;

/**
 * A topic's name, id, partition count and replication factor.
 *
 * <pre>{@code
 * admin.listTopics().forEach(topic -> System.out.println(topic.name()));
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param isInternal made by the cluster for its own use
 * @param warning a note about a topic that was just created, such as that it has fewer replicas than usual; otherwise
 *     empty
 */
public record TopicListing(
        String name, TopicId id, int partitionCount, int replicationFactor, boolean isInternal, String warning) {}
