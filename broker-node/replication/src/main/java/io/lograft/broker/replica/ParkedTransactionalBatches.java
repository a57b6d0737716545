package io.lograft.broker.replica;

import io.lograft.broker.replica.ReplicaEvent.Produced;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Queues transactional batches on a partition leader, by producer id, until the transaction coordinator admits them.
 * Owned by: partition loop.
 */
final class ParkedTransactionalBatches {
    /** Batches beyond this size are refused with BUSY. The first is always accepted, however large. */
    static final long BYTES_MAX = 16 << 20;

    private final int countMax;
    private final Map<Long, Deque<Produced>> queues = new LinkedHashMap<>();
    private int count;
    private long sizeBytes;

    ParkedTransactionalBatches(int countMax) {
        this.countMax = countMax;
    }

    boolean has(long producerId) {
        return queues.containsKey(producerId);
    }

    /** Returns false if there is no room. */
    boolean add(Produced batch) {
        if (count > 0 && (count >= countMax || sizeBytes + batch.header().sizeBytes() > BYTES_MAX)) {
            return false;
        }
        queues.computeIfAbsent(batch.header().producerId(), absent -> new ArrayDeque<>())
                .addLast(batch);
        count++;
        sizeBytes += batch.header().sizeBytes();
        return true;
    }

    Produced first(long producerId) {
        return queues.get(producerId).getFirst();
    }

    void removeFirst(long producerId) {
        Deque<Produced> queue = queues.get(producerId);
        left(queue.removeFirst());
        if (queue.isEmpty()) {
            queues.remove(producerId);
        }
    }

    /** Removes those of a producer's batches that match, and returns them in their order. */
    List<Produced> remove(long producerId, Predicate<Produced> matches) {
        List<Produced> removed = new ArrayList<>();
        queues.computeIfPresent(producerId, (id, queue) -> {
            queue.removeIf(batch -> matches.test(batch) && removed.add(batch));
            return queue.isEmpty() ? null : queue;
        });
        removed.forEach(this::left);
        return removed;
    }

    private void left(Produced batch) {
        count--;
        sizeBytes -= batch.header().sizeBytes();
    }

    List<Long> producerIds() {
        return List.copyOf(queues.keySet());
    }
}
