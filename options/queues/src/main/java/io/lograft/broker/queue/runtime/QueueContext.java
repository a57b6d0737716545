package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.image.ClusterImage;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;

/**
 * The dependencies that all queues on a broker have in common.
 *
 * @param schedulers each queue's scheduler, by queue name; an entry is used and changed only on that queue's event loop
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
