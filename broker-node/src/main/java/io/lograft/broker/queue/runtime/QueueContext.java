package io.lograft.broker.queue.runtime;

import io.lograft.metadata.image.ClusterImage;
import java.util.function.Supplier;

/** The parts that all queues of a broker use. */
record QueueContext(
        Supplier<ClusterImage> image,
        QueueLeaders.Local local,
        QueueSettings settings,
        QueuePeers peers,
        QueueMemory memory) {}
