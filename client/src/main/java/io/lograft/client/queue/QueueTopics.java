package io.lograft.client.queue;

import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import java.util.List;

/** The topic operation that {@link Queues} needs. {@code Admin} implements it; applications do not need to. */
public interface QueueTopics {
    TopicDescription describeTopic(String name);
}
