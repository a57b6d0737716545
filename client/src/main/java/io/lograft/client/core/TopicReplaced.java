package io.lograft.client.core;

/**
 * The event that a name stands for another {@link ClientTopicIncarnation} than before, because a topic was created,
 * deleted, restored or renamed.
 *
 * @param former null if the name was free
 * @param successor null if the name is free now
 */
public record TopicReplaced(String name, ClientTopicIncarnation former, ClientTopicIncarnation successor) {}
