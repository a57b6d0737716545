package io.lograft.client.queue;

import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import java.util.List;

/** The topic operations that {@link Queues} needs. {@code Admin} implements it; applications do not need to. */
public interface QueueTopics {
    TopicListing createTopic(NewTopic topic);

    List<TopicListing> listTopics();

    TopicDescription describeTopic(String name);
}
