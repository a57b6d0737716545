package io.lograft.broker.log.state;

import io.lograft.model.ErrorCode;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import io.lograft.record.SentSequences;
import java.util.Deque;

/**
 * Checks whether a named producer's batch is new, a duplicate or out of order. A named producer has a name chosen by
 * the application, so that deduplication works across its restarts. Several clients may use the name at once, if they
 * send the same records in the same order. Sequence numbers only rise, but may have gaps, so each batch also declares
 * the sequence that was sent before it: its predecessor.
 *
 * <p>A batch above the newest sequence in the log is new. But it is refused if its predecessor is missing from the log.
 * Otherwise the predecessor could never be written, because all lower sequences would count as written.
 *
 * <p>The partition may have forgotten the producer, as after {@code producer.id.expiration.ms}. It then accepts only a
 * batch without a predecessor. The client must decide whether to resend the batch in that form, since only the client
 * knows whether its earlier batches were acknowledged.
 *
 * <p>A batch with no new sequence gets one of three answers:
 *
 * <ul>
 *   <li>It is a duplicate with its offsets if it is found in the cache of the producer's latest batches: as a whole
 *       batch, as the last record of one, or within one that has no gaps.
 *   <li>It is out of order if it reaches into a gap between cached batches, or into one that the
 *       {@link SkippedSequenceTracker} knows.
 *   <li>Otherwise the partition cannot tell whether it was written or skipped. It is a duplicate without offsets, which
 *       clients report as unverified. It must succeed, because producers resend from old checkpoints.
 * </ul>
 *
 * <p>A batch that is partly new, or spans several cached batches, is refused as out of order. The client then splits
 * the batch until each piece is new, a duplicate, or a single record whose sequence was skipped and can no longer be
 * written.
 *
 * <p>The log stores only each batch's last sequence and record count, so only the leader that appended a batch knows
 * its first sequence. Does no I/O.
 */
final class NamedProducerSequenceChecker {
    /** Stands for the offset of a duplicate that is no longer remembered. */
    private static final long UNKNOWN_OFFSET = -1;

    private NamedProducerSequenceChecker() {}

    /**
     * Checks a batch.
     *
     * @param known the producer's cached batches, oldest first; null if there are none
     */
    static SequenceCheckResult check(
            Deque<ProducerStates.Entry> known, SkippedSequenceTracker skipped, BatchHeader batch, SentSequences sent) {
        long base = NamedProducerId.sequence(batch.producerEpoch(), batch.baseSequence());
        long last = NamedProducerId.sequence(batch.producerEpoch(), batch.lastSequence());
        long first = sent.first() == 0 ? base : sent.first();
        if (last < base) {
            return ProducerStates.refused(
                    ErrorCode.INVALID_REQUEST, batch, "the batch of a named producer passes the end of its epoch");
        }
        if (first < 0 || first > base || sent.previous() < 0 || sent.previous() >= first) {
            return ProducerStates.refused(
                    ErrorCode.INVALID_REQUEST,
                    batch,
                    "first_sequence " + sent.first() + " and previous_sequence " + sent.previous()
                            + " do not fit to the batch, whose sequences end with " + last);
        }
        if (known == null) {
            return sent.previous() == 0
                    ? SequenceCheckResult.NEW
                    : ProducerStates.refused(
                            ErrorCode.UNKNOWN_PRODUCER,
                            batch,
                            "it is unknown here, though it sent sequence " + sent.previous() + " before");
        }
        long newest = known.getLast().lastNamedSequence();
        if (sent.previous() > newest) {
            return ProducerStates.refused(
                    ErrorCode.LOG_TRUNCATED,
                    batch,
                    "sequence " + sent.previous() + ", which was sent before " + first
                            + ", is not in the log; the last one written is " + newest);
        }
        if (first > newest) {
            return SequenceCheckResult.NEW;
        }
        if (last > newest) {
            return outOfOrder(batch, first, last, newest);
        }
        return skipped.gapWithin(known.getLast(), first, last)
                .map(gap -> inGap(batch, gap, newest))
                .orElseGet(() -> checkOld(known, batch, new SequenceRange(first, base, last)));
    }

    /**
     * The sequences of a batch: as many records as {@code base..last} has numbers, of which only the first may be
     * below.
     */
    private record SequenceRange(long first, long base, long last) {
        boolean isWithoutGaps() {
            return first == base;
        }
    }

    private static SequenceCheckResult checkOld(
            Deque<ProducerStates.Entry> known, BatchHeader batch, SequenceRange incoming) {
        ProducerStates.Entry newest = known.getLast();
        // Below the newest in the log, so it is committed once that one is.
        SequenceCheckResult offsetUnknown = new SequenceCheckResult.Duplicate(UNKNOWN_OFFSET, newest.lastOffset());
        boolean isOldest = true;
        long before = 0;
        for (ProducerStates.Entry entry : known) {
            long end = entry.lastNamedSequence();
            if (incoming.last() <= end) {
                if (!isOldest && incoming.first() <= before) {
                    return outOfOrder(batch, incoming.first(), incoming.last(), newest.lastNamedSequence());
                }
                return switch (matchIn(entry, before, incoming)) {
                    case EXACT -> {
                        long lastOffset = entry.lastOffset() - (end - incoming.last());
                        yield new SequenceCheckResult.Duplicate(
                                lastOffset - (incoming.last() - incoming.base()), lastOffset);
                    }
                    case SOMEWHERE -> offsetUnknown;
                    case NOT_THERE ->
                        isOldest && incoming.last() < entry.firstNamedSequence()
                                ? offsetUnknown
                                : outOfOrder(batch, incoming.first(), incoming.last(), newest.lastNamedSequence());
                };
            }
            before = end;
            isOldest = false;
        }
        throw new IllegalStateException("sequence " + incoming.last() + " is above all that is known");
    }

    /** How a batch's records match a cached batch that ends at the same sequence or later. */
    private enum Match {
        EXACT,
        SOMEWHERE,
        NOT_THERE
    }

    /** {@code before} is the last sequence of the cached batch before the entry, or 0. */
    private static Match matchIn(ProducerStates.Entry entry, long before, SequenceRange incoming) {
        long base = entry.lastNamedSequence() - entry.lastOffsetDelta();
        // A batch that leaves no room for a gap has none.
        long first = base == before + 1 ? base : entry.firstNamedSequence();
        boolean isFirstKnown = first != ProducerStates.Entry.FIRST_UNKNOWN;
        boolean endsAlike = incoming.last() == entry.lastNamedSequence();
        if (isFirstKnown && (incoming.first() < first || (endsAlike && incoming.base() < base))) {
            return Match.NOT_THERE;
        }
        if (first == base) {
            return incoming.isWithoutGaps() ? Match.EXACT : Match.SOMEWHERE;
        }
        // Any other part of a batch with gaps may hold a record that the batch has skipped.
        boolean isWholeBatch = incoming.base() == base && (!isFirstKnown || incoming.first() == first);
        return endsAlike && (isWholeBatch || incoming.first() == incoming.last()) ? Match.EXACT : Match.SOMEWHERE;
    }

    private static SequenceCheckResult inGap(BatchHeader batch, SkippedSequences.Gap gap, long newest) {
        return ProducerStates.refused(
                ErrorCode.OUT_OF_ORDER_SEQUENCE,
                batch,
                "it has skipped " + gap + " in this partition; new records need sequences above " + newest);
    }

    private static SequenceCheckResult outOfOrder(BatchHeader batch, long first, long last, long newest) {
        return ProducerStates.refused(
                ErrorCode.OUT_OF_ORDER_SEQUENCE,
                batch,
                "sequences " + first + " to " + last + " are not all new, and do not repeat an earlier batch;"
                        + " new records need sequences above " + newest);
    }
}
