package io.lograft.client.queue;

import io.lograft.client.TopicDescription;

/** The topic operation that {@link Queues} needs. {@code Admin} implements it; applications do not need to. */
public interface QueueTopics {
    TopicDescription describeTopic(String name);
}
