package io.lograft.broker.log.state;

import static io.lograft.broker.log.state.PartitionProducerStatus.NONE;

import io.lograft.broker.log.state.ProducerStates.Entry;
import io.lograft.record.NamedProducerId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The mutable state of one producer in a partition's {@link ProducerStates}. {@link PartitionProducerStatus} describes
 * the fields.
 */
final class CachedProducerState {
    final long id;
    /** The last batches of the epoch, the oldest first; none if a marker began the epoch. */
    final Deque<Entry> batches = new ArrayDeque<>(ProducerStates.BATCHES_KEPT);

    short epoch = NONE;
    int markerNumber = NONE;
    long openOffset = NONE;
    long openedMs = NONE;
    long timestampMs;
    /** When its last batch or marker was appended to the partition. */
    long appendedMs;
    /** The sort key in the expiry queue, which appends do not change. */
    long queuedMs;
    /** Breaks ties between producers with the same time, as all have after a replay. */
    long queuedOffset;

    /** The queue that it is in; null before it is queued, and after it was removed. */
    ProducerExpiryQueue queue;

    CachedProducerState(long id) {
        this.id = id;
    }

    /** The end of its last batch; NONE without one. */
    long lastOffset() {
        return batches.isEmpty() ? NONE : batches.getLast().lastOffset();
    }

    boolean hasLastingName() {
        return !batches.isEmpty()
                && NamedProducerId.isLasting(id, epoch, batches.getLast().lastSequence());
    }

    boolean isOpen() {
        return openOffset != NONE;
    }

    boolean isTransactional() {
        return isOpen() || markerNumber != NONE;
    }

    void add(Entry batch) {
        enter(batch.epoch());
        if (batches.size() == ProducerStates.BATCHES_KEPT) {
            batches.removeFirst();
        }
        batches.addLast(batch);
    }

    /**
     * Switches to an epoch. Sequences restart with each epoch, except for a named producer, whose epoch is part of its
     * sequence.
     */
    void enter(short newEpoch) {
        if (newEpoch != epoch && !NamedProducerId.isNamed(id)) {
            batches.clear();
        }
        epoch = newEpoch;
    }

    /** Adds its entries for a snapshot. The last one has the time that expiry goes by, which may be a marker's. */
    void addEntries(List<Entry> entries) {
        if (batches.isEmpty()) {
            entries.add(
                    Entry.fromLog(id, epoch, NONE, NONE, NONE, appendedMs).with(appendedMs, markerNumber, openOffset));
        }
        for (Entry batch : batches) {
            long timeMs = batch.lastOffset() == batches.getLast().lastOffset() ? appendedMs : batch.appendedMs();
            entries.add(isTransactional() ? batch.with(timeMs, markerNumber, openOffset) : batch);
        }
    }

    PartitionProducerStatus status() {
        int lastSequence = batches.isEmpty() ? NONE : batches.getLast().lastSequence();
        return new PartitionProducerStatus(id, epoch, lastSequence, timestampMs, markerNumber, openOffset, openedMs);
    }
}
