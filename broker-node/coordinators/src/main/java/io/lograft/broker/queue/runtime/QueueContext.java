package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.image.ClusterImage;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;

/**
 * The dependencies that all queues of a broker share.
 *
 * @param schedulers by the name of their queue; each entry is used and changed only on that queue's loop
 */
record QueueContext(
        Supplier<ClusterImage> image,
        BrokerQueueService.Local local,
        QueueSettingsResolver settings,
        QueuePeerClient peers,
        QueueMemoryBudget memory,
        ConcurrentMap<String, QueueScheduler> schedulers,
        BrokerQueueService.TopicAdditions additions) {

    EventLoop loopOf(String queue) {
        return local.loops().loopForKey(queue);
    }
}
