package io.lograft.cli.migration.files;

import io.lograft.record.BatchHeader;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;

/**
 * A summary of a copy, from its batch headers.
 *
 * @param lastEpoch of the last leader. A copy may have it only in its batches, if it lacks its file of epochs or relies on a journal
 * @param endOffset the next offset that Kafka would have given
 * @param recordCount without those that mean nothing; compressed sets of formats 0 and 1 count as one
 * @param damage the first of it, null where the copy is whole as far as headers tell; the next segment was looked at
 *     again
 */
public record LogSummary(
        LogCopy copy,
        int lastEpoch,
        long endOffset,
        long recordCount,
        TransactionOutcomes transactions,
        DamagedLogException damage) {
    private static final int WINDOW_BYTES = 4 << 10;

    /**
     * Reads all headers.
     *
     * @param committing producers whose open transaction was to be committed, see {@link TransactionsLog}
     */
    public static LogSummary of(LogCopy copy, Set<Long> committing) throws IOException {
        Scan scan = new Scan(copy.logStart());
        DamagedLogException damage = null;
        for (Path segment : copy.segments()) {
            try {
                scan.segment(segment, copy.overlays().get(segment));
            } catch (DamagedLogException e) {
                damage = damage == null ? e : damage;
            }
        }
        scan.transactions.finish(committing);
        return new LogSummary(
                copy,
                Math.max(copy.lastEpoch(), scan.lastEpoch),
                Math.max(scan.endOffset, copy.logStart()),
                scan.recordCount - scan.transactions.abortedRecordCount(),
                scan.transactions,
                damage);
    }

    private static final class Scan {
        private final TransactionOutcomes transactions = new TransactionOutcomes();
        private final long logStart;
        private int lastEpoch = -1;
        private long endOffset;
        private long recordCount;

        private Scan(long logStart) {
            this.logStart = logStart;
        }

        private void segment(Path segment, SegmentOverlay overlay) throws IOException {
            endOffset = Math.max(endOffset, LogCopy.baseOffset(segment));
            try (KafkaSegmentFrames frames =
                    new KafkaSegmentFrames(segment, overlay, LogCopy.baseOffset(segment), WINDOW_BYTES)) {
                while (frames.advance()) {
                    if (frames.isOldFormat()) {
                        recordCount++;
                    } else {
                        take(frames);
                    }
                    endOffset = frames.lastOffset() + 1;
                }
            }
        }

        private void take(KafkaSegmentFrames frames) throws IOException {
            BatchHeader header = frames.header();
            lastEpoch = header.leaderEpoch();
            if (header.isControl()) {
                if (header.recordCount() > 0) {
                    transactions.ended(header.producerId(), header.baseOffset(), isCommit(frames));
                }
                return;
            }
            int count = header.lastOffset() < logStart ? 0 : header.recordCount();
            recordCount += count;
            if (header.isTransactional()) {
                transactions.batch(header.producerId(), header.baseOffset(), count);
            }
        }

        /** The marker's key has a version and a type, 1 for a commit. */
        private static boolean isCommit(KafkaSegmentFrames frames) throws IOException {
            RecordBatch batch = RecordBatch.at(frames.bytes(), 0);
            RecordCursor records = batch.records();
            if (!batch.verifyCrc() || !records.advance() || records.record().keySizeBytes() < 2 * Short.BYTES) {
                throw frames.damaged("a marker of a transaction cannot be read");
            }
            ByteBuffer key = records.record().keyBuffer();
            return key.getShort(key.position() + Short.BYTES) == 1;
        }
    }
}
