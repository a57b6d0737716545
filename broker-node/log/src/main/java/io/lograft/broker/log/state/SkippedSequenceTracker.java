package io.lograft.broker.log.state;

import io.lograft.broker.log.state.ProducerStates.Entry;
import io.lograft.record.BatchHeader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the sequences that a partition's named producers have skipped, for longer than their batches are cached.
 * A late record is then refused, instead of being taken for a duplicate. Nothing of this is stored on disk. Does no
 * I/O. Owned by: partition loop.
 *
 * <p>Forgetting a gap is always safe, but a wrong gap would refuse a record that was written. So a gap between two
 * batches of a producer counts only under these conditions:
 *
 * <ul>
 *   <li>This replica has seen every batch since the earlier one. A snapshot, compaction and damage hide batches.
 *   <li>The later batch, and each one after it, is known to begin above the batch before it. A leader that has
 *       forgotten the name accepts any sequence, even one in a gap. The log tells where a batch begins only if it has
 *       one record. For other batches only the leader knows that.
 * </ul>
 */
final class SkippedSequenceTracker {
    private Map<Long, SkippedSequences> byProducer = new HashMap<>();

    // Every batch between these two offsets has been seen.
    private long seenFromOffset;
    private long seenToOffset;

    /** Must be called for every batch of the log, with or without a producer, before {@link #appended}. */
    void seen(BatchHeader batch) {
        boolean isFiller = batch.recordCount() == 0 && !batch.hasProducer();
        if (isFiller || batch.baseOffset() != seenToOffset) {
            seenFromOffset = isFiller ? batch.nextOffset() : batch.baseOffset();
            clear();
        }
        seenToOffset = batch.nextOffset();
    }

    /** Records a producer's newest batch, whose first sequence is known, and the gap since its previous batch. */
    void appended(Entry previous, Entry batch) {
        long firstSkipped = previous.lastNamedSequence() + 1;
        long first = batch.firstNamedSequence();
        if (first < firstSkipped || previous.lastOffset() + 1 < seenFromOffset) {
            forget(batch.producerId());
            return;
        }
        SkippedSequences skipped = validAt(previous);
        if (skipped == null) {
            forget(batch.producerId());
            if (first == firstSkipped) {
                return;
            }
            skipped = new SkippedSequences();
            byProducer.put(batch.producerId(), skipped);
        }
        if (first > firstSkipped) {
            skipped.add(firstSkipped, first - 1);
        }
        skipped.validAtOffset = batch.lastOffset();
    }

    /** Returns a gap that overlaps a range of sequences, of the producer whose newest batch is given. */
    Optional<SkippedSequences.Gap> gapWithin(Entry newest, long first, long last) {
        return Optional.ofNullable(validAt(newest)).flatMap(skipped -> skipped.overlapping(first, last));
    }

    /** Returns the producer's gaps, or null if none are known to hold after this batch. */
    private SkippedSequences validAt(Entry batch) {
        SkippedSequences skipped = byProducer.get(batch.producerId());
        return skipped != null && skipped.validAtOffset == batch.lastOffset() ? skipped : null;
    }

    /** Returns the number of producers for which gaps are kept. */
    int count() {
        return byProducer.size();
    }

    void forget(long producerId) {
        byProducer.remove(producerId);
    }

    void clear() {
        if (!byProducer.isEmpty()) {
            byProducer = new HashMap<>();
        }
    }

    void trimToSize() {
        byProducer = new HashMap<>(byProducer);
    }
}
