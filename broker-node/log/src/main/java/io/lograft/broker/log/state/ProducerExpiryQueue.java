package io.lograft.broker.log.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * A priority queue that finds the expired producer states of a partition, longest idle first. Each kind of producer has
 * its own queue.
 *
 * <p>An append does not reorder the queue. Instead, a producer that reaches the head and has appended meanwhile is
 * queued again. So expiry checks only the producers that may have expired.
 */
final class ProducerExpiryQueue {
    private static final Comparator<CachedProducerState> OLDEST_FIRST = Comparator.<CachedProducerState>comparingLong(
                    producer -> producer.queuedMs)
            .thenComparingLong(producer -> producer.queuedOffset);

    private PriorityQueue<CachedProducerState> queue = new PriorityQueue<>(1, OLDEST_FIRST);

    /** How many elements of the queue were removed. They leave it in bulk, because finding one takes linear time. */
    private int removedCount;

    void add(CachedProducerState producer) {
        producer.queue = this;
        producer.queuedMs = producer.appendedMs;
        producer.queuedOffset = producer.lastOffset();
        queue.add(producer);
    }

    void remove(CachedProducerState producer) {
        producer.queue = null;
        removedCount++;
        if (removedCount > size()) {
            queue.removeIf(each -> each.queue == null);
            removedCount = 0;
        }
    }

    int size() {
        return queue.size() - removedCount;
    }

    /**
     * Removes the producers that have been idle since before a time, down to a count. Open transactions stay.
     *
     * @param active takes a producer that has appended since it was queued, and queues it again
     */
    void expire(
            long beforeMs, int keptCount, Consumer<CachedProducerState> expired, Consumer<CachedProducerState> active) {
        List<CachedProducerState> open = new ArrayList<>();
        while (!queue.isEmpty() && size() + open.size() > keptCount && queue.element().queuedMs < beforeMs) {
            CachedProducerState producer = queue.remove();
            if (producer.queue == null) {
                removedCount--;
            } else if (producer.isOpen()) {
                open.add(producer);
            } else if (producer.appendedMs > producer.queuedMs || producer.lastOffset() > producer.queuedOffset) {
                active.accept(producer);
            } else {
                expired.accept(producer);
            }
        }
        open.forEach(this::add);
    }

    /** Returns a time that is not after the last append of any producer in the queue. */
    long oldestMs() {
        return queue.isEmpty() ? Long.MAX_VALUE : queue.element().queuedMs;
    }

    void trimToSize() {
        queue = new PriorityQueue<>(queue);
    }
}
