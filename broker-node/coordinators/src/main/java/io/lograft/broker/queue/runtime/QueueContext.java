package io.lograft.broker.queue.runtime;

import io.lograft.metadata.image.ClusterImage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts that all queues of a broker use.
 *
 * @param queues finds a queue by its name; only on the loop of that queue
 */
record QueueContext(
        Supplier<ClusterImage> image,
        QueueLeaders.Local local,
        QueueSettings settings,
        QueuePeers peers,
        QueueMemory memory,
        Function<String, HostedQueue> queues,
        QueueLeaders.TopicAdditions additions) {}
