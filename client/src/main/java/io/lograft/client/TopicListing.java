package io.lograft.client;

import io.lograft.model.TopicId;

/**
 * A topic in a list.
 *
 * <pre>{@code
 * admin.listTopics().forEach(topic -> System.out.println(topic.name()));
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param isInternal made by the cluster for its own use
 * @param warning of a topic that was just made, a note for the administrator, such as that it has fewer replicas than
 *     usual; else empty
 */
public record TopicListing(
        String name, TopicId id, int partitionCount, int replicationFactor, boolean isInternal, String warning) {

    /** Without a warning. */
    public TopicListing(String name, TopicId id, int partitionCount, int replicationFactor, boolean isInternal) {
        this(name, id, partitionCount, replicationFactor, isInternal, "");
    }
}
