package io.lograft.client.queue;

import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import java.util.List;

/** What {@link Queues} does with topics. {@code Admin} provides it, and applications have no need to. */
public interface QueueTopics {
    TopicListing createTopic(NewTopic topic);

    List<TopicListing> listTopics();

    TopicDescription describeTopic(String name);
}
