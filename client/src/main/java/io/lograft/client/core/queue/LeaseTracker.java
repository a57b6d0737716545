package io.lograft.client.core.queue;

import io.lograft.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks, in the SDK, the records that a queue worker has acquired and not yet acknowledged, retried, rejected or
 * released. In a queue that is ordered by key, only the first record of each key may be processed.
 */
final class LeaseTracker<R extends QueueWorkerLease> {
    private final Map<PartitionId, OfPartition<R>> partitions = new HashMap<>();

    /** May also have records that are no longer ready. */
    private final Deque<R> ready = new ArrayDeque<>();

    private int readyCount;
    private int behindCount;
    private int runningCount;
    private long unbegunBytes;

    private static final class OfPartition<R> {
        final Map<Long, R> byOffset = new HashMap<>();
        final Map<ByteBuffer, Deque<R>> byKey = new HashMap<>();
    }

    void add(R record) {
        OfPartition<R> held = partitions.computeIfAbsent(record.partition, id -> new OfPartition<>());
        held.byOffset.put(record.offset, record);
        unbegunBytes += record.sizeBytes;
        if (record.key != null) {
            Deque<R> lane = held.byKey.computeIfAbsent(record.key, key -> new ArrayDeque<>(2));
            lane.add(record);
            if (lane.size() > 1) {
                record.state = QueueWorkerLease.State.BEHIND;
                behindCount++;
                return;
            }
        }
        makeReady(record);
    }

    private void makeReady(R record) {
        record.state = QueueWorkerLease.State.READY;
        ready.add(record);
        readyCount++;
    }

    /** Returns the first ready record, or null. */
    R firstReady() {
        while (!ready.isEmpty() && ready.peek().state != QueueWorkerLease.State.READY) {
            ready.poll();
        }
        return ready.peek();
    }

    void begin(R record) {
        uncount(record);
        record.state = QueueWorkerLease.State.RUNNING;
        runningCount++;
    }

    /** Removes a running record that is done, which lets the next one of its key begin. */
    void finish(R record) {
        OfPartition<R> held = partitions.get(record.partition);
        remove(held, record);
        if (record.key != null) {
            Deque<R> lane = held.byKey.get(record.key);
            lane.poll();
            if (lane.isEmpty()) {
                held.byKey.remove(record.key);
            } else {
                behindCount--;
                makeReady(lane.peek());
            }
        }
    }

    /** Removes a record that is not done, and returns the later ones of its key, which are removed too. */
    List<R> withdraw(R record) {
        OfPartition<R> held = partitions.get(record.partition);
        remove(held, record);
        if (record.key == null) {
            return List.of();
        }
        Deque<R> lane = held.byKey.get(record.key);
        List<R> later = new ArrayList<>();
        for (R last = lane.pollLast(); !last.equals(record); last = lane.pollLast()) {
            remove(held, last);
            later.add(last);
        }
        if (lane.isEmpty()) {
            held.byKey.remove(record.key);
        }
        return later;
    }

    private void remove(OfPartition<R> held, R record) {
        uncount(record);
        record.state = QueueWorkerLease.State.SETTLED;
        held.byOffset.remove(record.offset);
    }

    private void uncount(R record) {
        if (record.state == QueueWorkerLease.State.RUNNING) {
            runningCount--;
            return;
        }
        unbegunBytes -= record.sizeBytes;
        if (record.state == QueueWorkerLease.State.READY) {
            readyCount--;
        } else {
            behindCount--;
        }
    }

    /** Returns the leased record at this offset, or null. */
    R at(PartitionId partition, long offset) {
        OfPartition<R> held = partitions.get(partition);
        return held == null ? null : held.byOffset.get(offset);
    }

    /** Returns a copy of the list of the partition's records. */
    List<R> of(PartitionId partition) {
        OfPartition<R> held = partitions.get(partition);
        return held == null ? new ArrayList<>() : new ArrayList<>(held.byOffset.values());
    }

    /** Returns a copy of the list of all records. */
    List<R> all() {
        List<R> all = new ArrayList<>();
        partitions.values().removeIf(held -> held.byOffset.isEmpty());
        partitions.values().forEach(held -> all.addAll(held.byOffset.values()));
        return all;
    }

    /** Returns whether no count is negative, and no bytes are counted without a waiting record. */
    boolean hasConsistentCounts() {
        return readyCount >= 0 && behindCount >= 0 && runningCount >= 0 && (unbegunCount() > 0 || unbegunBytes == 0);
    }

    int readyCount() {
        return readyCount;
    }

    int unbegunCount() {
        return readyCount + behindCount;
    }

    long unbegunBytes() {
        return unbegunBytes;
    }

    int runningCount() {
        return runningCount;
    }
}
