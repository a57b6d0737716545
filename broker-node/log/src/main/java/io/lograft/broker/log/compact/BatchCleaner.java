package io.lograft.broker.log.compact;

import io.lograft.broker.log.config.BatchRewriteSizeLimit;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Filters a log's batches during compaction, in offset order, and passes what remains to a {@link Sink}. Used for one
 * compaction, by one thread.
 *
 * <p>A record is kept unless the {@link OffsetMap} has a newer one for its key. A record without a key is removed. A
 * tombstone is kept until the delete horizon, which its first compaction writes into its batch. A batch that cannot be
 * decoded is left unchanged.
 *
 * <p>Committed records are cleaned like any others, and aborted ones are removed. A commit or abort marker acts as its
 * transaction's tombstone: it gets a delete horizon once no batch of the transaction is left.
 *
 * <p>Offsets stay contiguous (invariant R6): each range of removed batches is replaced by one empty batch. Such a batch
 * never spans leader epochs, so the epoch history can still be read from the batches. A batch that a producer may retry
 * keeps its header.
 */
public final class BatchCleaner {
    /** Takes the cleaned batches. */
    public interface Sink<X extends Exception> {
        /** A whole batch, whose bytes are valid until the call returns. */
        void batch(BatchHeader header, ByteBuffer bytes) throws X;
    }

    /**
     * The inputs of the decisions.
     *
     * @param newest newest offsets of all keys below {@code end}, but for the part that was compacted before
     * @param end records from here on stay
     * @param appliedBelow tombstones and markers from here on stay, because another replica may not have applied them
     * @param transactions has seen the batches that {@code newest} covers
     * @param nowMs time that is compared with delete horizons
     * @param deleteHorizonMs the horizon for tombstones that have none yet
     */
    public record Inputs(
            OffsetMap newest,
            long end,
            long appliedBelow,
            CompactionTransactionState transactions,
            CompactionKeyHasher hasher,
            long nowMs,
            long deleteHorizonMs) {}

    private final Inputs inputs;
    private final BatchRewriter rewriter = new BatchRewriter();
    private final List<DecodedRecord> kept = new ArrayList<>();
    private long recordsRead;
    private long recordsKept;
    private long opaqueBatches;
    /** A batch was too large for this heap and stays. Later tombstones stay too, as they may delete its records. */
    private boolean hasPassedOversized;

    private long changes;
    private long tombstonesGoneBelow;
    private long markersGoneBelow;
    private long heldBelow;
    private long nextHorizonMs = Long.MAX_VALUE;
    private long gapBase = -1;
    private long gapLast;
    private int gapEpoch;

    public BatchCleaner(Inputs inputs) {
        this.inputs = inputs;
    }

    /** Takes the next batch, which follows the one before without a gap and lies alone in the buffer. */
    public <X extends Exception> void clean(BatchHeader header, ByteBuffer bytes, Sink<X> sink) throws X {
        recordsRead += header.recordCount();
        // Also beyond the end of the map: the new segment has no index of aborts.
        if (inputs.transactions().isAborted(header)) {
            drop(header, sink);
        } else if (header.baseOffset() >= inputs.end()) {
            keep(header, bytes, sink);
        } else if (header.isControl()) {
            takeControl(header, bytes, sink);
        } else {
            takeRecords(header, bytes, sink);
        }
    }

    /**
     * Takes the next batch of a run that only erases the records below an offset. Later batches keep their bounds, and markers
     * stay. Aborted batches lose their records, because the new segment has no index of aborts.
     */
    public <X extends Exception> void erase(BatchHeader header, ByteBuffer bytes, long belowOffset, Sink<X> sink)
            throws X {
        recordsRead += header.recordCount();
        boolean isErased = header.nextOffset() <= belowOffset && !header.isControl();
        if (isErased && !header.isTransactional()) {
            drop(header, sink);
        } else if (header.recordCount() > 0
                && (isErased || inputs.transactions().isAborted(header))) {
            changes++;
            ByteBuffer empty = BatchRewriter.empty(header);
            keep(BatchHeader.read(empty, 0), empty, sink);
        } else {
            keep(header, bytes, sink);
        }
    }

    private <X extends Exception> void takeControl(BatchHeader header, ByteBuffer bytes, Sink<X> sink) throws X {
        Optional<TransactionMarker> marker = TransactionMarker.read(bytes, bytes.position());
        if (marker.isEmpty() || inputs.transactions().isNeeded(marker.get())) {
            keep(header, bytes, sink);
        } else if (!header.hasDeleteHorizon()) {
            RecordCursor records = RecordBatch.at(bytes, bytes.position()).records();
            kept.clear();
            while (records.advance()) {
                kept.add(records.record());
            }
            nextHorizonMs = Math.min(nextHorizonMs, inputs.deleteHorizonMs());
            rewrite(header, true, sink);
        } else if (!isPastHorizon(header)) {
            nextHorizonMs = Math.min(nextHorizonMs, header.baseTimestampMs());
            keep(header, bytes, sink);
        } else if (inputs.transactions().goneBelowWithout(header) > inputs.end()
                || inputs.transactions().isAwaited(header)) {
            // Followers that lack nothing would start over, or a long refill would never end. The marker goes when the
            // log has grown.
            keep(header, bytes, sink);
        } else if (isHeld(inputs.transactions().goneBelowWithout(header))) {
            nextHorizonMs = Math.min(nextHorizonMs, header.baseTimestampMs());
            keep(header, bytes, sink);
        } else {
            markersGoneBelow = Math.max(markersGoneBelow, inputs.transactions().goneBelowWithout(header));
            drop(header, sink);
        }
    }

    private <X extends Exception> void takeRecords(BatchHeader header, ByteBuffer bytes, Sink<X> sink) throws X {
        kept.clear();
        boolean hasTombstones = false;
        long goneBelow = 0;
        RecordCursor records =
                RecordBatch.at(bytes, bytes.position()).records(BatchRewriteSizeLimit.DECOMPRESSED_BYTES_MAX);
        while (records.advance()) {
            DecodedRecord record = records.record();
            if (isNewest(record)) {
                boolean isDeletion = !record.hasValue() && record.offset() < inputs.end();
                if (isDeletion && isPastHorizon(header) && !hasPassedOversized && !isHeld(record.offset() + 1)) {
                    goneBelow = record.offset() + 1;
                } else {
                    hasTombstones |= isDeletion;
                    kept.add(record);
                }
            }
        }
        if (records.fault().isPresent()) {
            opaqueBatches++;
            hasPassedOversized |= records.fault().get().code() == ErrorCode.RECORD_TOO_LARGE;
            keep(header, bytes, sink);
            return;
        }
        tombstonesGoneBelow = Math.max(tombstonesGoneBelow, goneBelow);
        boolean needsHorizon = hasTombstones && !header.hasDeleteHorizon();
        if (hasTombstones && !hasPassedOversized) {
            long horizonMs = needsHorizon ? inputs.deleteHorizonMs() : header.baseTimestampMs();
            nextHorizonMs = Math.min(nextHorizonMs, horizonMs);
        }
        if (kept.isEmpty()) {
            drop(header, sink);
        } else if (kept.size() == header.recordCount() && !needsHorizon) {
            keep(header, bytes, sink);
        } else {
            rewrite(header, needsHorizon, sink);
        }
    }

    private boolean isNewest(DecodedRecord record) {
        if (record.offset() >= inputs.end()) {
            return true;
        }
        if (!record.hasKey()) {
            return false;
        }
        inputs.hasher().hash(record.array(), record.keyPosition(), record.keySizeBytes());
        return record.offset() >= inputs.newest().get(inputs.hasher());
    }

    /** Returns true if the expired tombstone or marker before this offset must wait for another replica, and records that. */
    private boolean isHeld(long goneBelow) {
        boolean isHeld = goneBelow > inputs.appliedBelow();
        if (isHeld) {
            heldBelow = Math.max(heldBelow, goneBelow);
        }
        return isHeld;
    }

    private boolean isPastHorizon(BatchHeader header) {
        return header.hasDeleteHorizon() && inputs.nowMs() >= header.baseTimestampMs();
    }

    private <X extends Exception> void keep(BatchHeader header, ByteBuffer bytes, Sink<X> sink) throws X {
        endGap(sink);
        recordsKept += header.recordCount();
        inputs.transactions().kept(header);
        sink.batch(header, bytes);
    }

    private <X extends Exception> void rewrite(BatchHeader header, boolean needsHorizon, Sink<X> sink) throws X {
        changes++;
        rewriter.begin(header, needsHorizon ? inputs.deleteHorizonMs() : BatchRewriter.SAME_HORIZON);
        kept.forEach(rewriter::keep);
        ByteBuffer smaller = rewriter.finish();
        keep(BatchHeader.read(smaller, 0), smaller, sink);
    }

    private <X extends Exception> void drop(BatchHeader header, Sink<X> sink) throws X {
        boolean mayBeRetried = inputs.transactions().needsHeader(header);
        changes += header.recordCount() > 0 || (header.hasProducer() && !mayBeRetried) ? 1 : 0;
        if (mayBeRetried) {
            ByteBuffer empty = BatchRewriter.empty(header);
            keep(BatchHeader.read(empty, 0), empty, sink);
            return;
        }
        boolean continues =
                gapBase >= 0 && gapEpoch == header.leaderEpoch() && header.lastOffset() - gapBase <= Integer.MAX_VALUE;
        if (continues) {
            changes++;
        } else {
            endGap(sink);
            gapBase = header.baseOffset();
            gapEpoch = header.leaderEpoch();
        }
        gapLast = header.lastOffset();
    }

    /**
     * Hands over the empty batch that stands for the batches dropped last; to be called at the end of each new segment.
     */
    public <X extends Exception> void endGap(Sink<X> sink) throws X {
        if (gapBase >= 0) {
            ByteBuffer filler = BatchRewriter.filler(gapBase, gapLast, gapEpoch);
            gapBase = -1;
            sink.batch(BatchHeader.read(filler, 0), filler);
        }
    }

    /** Counts changes to batches. It rises before the sink gets the batch that has the change. */
    public long changes() {
        return changes;
    }

    public long recordsRead() {
        return recordsRead;
    }

    public long recordsKept() {
        return recordsKept;
    }

    /** Batches that were kept as they are, as their records cannot be decoded. */
    public long opaqueBatches() {
        return opaqueBatches;
    }

    /** When the first of the tombstones that were kept may go, {@link Long#MAX_VALUE} where there are none. */
    public long nextHorizonMs() {
        return nextHorizonMs;
    }

    /** Returns the offset to which the other replicas must be compacted so that all expired tombstones may go, or 0. */
    public long heldBelow() {
        return heldBelow;
    }

    /** The offset that follows the last tombstone or marker that was removed for good, 0 if none was. */
    public long tombstonesGoneBelow() {
        return Math.max(tombstonesGoneBelow, markersGoneBelow);
    }

    /** Returns the offset below which transaction markers may have been removed, or 0 if none was. */
    public long markersGoneBelow() {
        return markersGoneBelow;
    }
}
