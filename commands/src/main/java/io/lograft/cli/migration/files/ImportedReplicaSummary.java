package io.lograft.cli.migration.files;

import io.lograft.record.BatchHeader;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;

/**
 * Summarizes a replica's files for the CLI's {@code kafka import}: the end offset, record count and transaction
 * outcomes, found by scanning the batch headers.
 *
 * @param lastEpoch the latest leader epoch in the epoch checkpoint file or in the batches. The file alone is not
 *     enough: it may be missing, or may not cover records that are in a Lograft broker's write-ahead journal
 * @param endOffset the log end offset
 * @param recordCount the number of records, excluding control, aborted and deleted ones. A compressed message set of
 *     format v0 or v1 counts as one record
 * @param damage the first corruption found, after which the scan continued at the next segment; null if all headers are
 *     intact
 */
public record ImportedReplicaSummary(
        KafkaReplicaFiles copy,
        int lastEpoch,
        long endOffset,
        long recordCount,
        ImportedTransactionTracker transactions,
        DamagedImportSegmentException damage) {
    private static final int WINDOW_BYTES = 4 << 10;

    /**
     * Reads all headers.
     *
     * @param committing producers whose open transaction was to be committed, see {@link KafkaTransactionStateReader}
     */
    public static ImportedReplicaSummary of(KafkaReplicaFiles copy, Set<Long> committing) throws IOException {
        Scan scan = new Scan(copy.logStart());
        DamagedImportSegmentException damage = null;
        for (Path segment : copy.segments()) {
            try {
                scan.segment(segment, copy.overlays().get(segment));
            } catch (DamagedImportSegmentException e) {
                damage = damage == null ? e : damage;
            }
        }
        scan.transactions.finish(committing);
        return new ImportedReplicaSummary(
                copy,
                Math.max(copy.lastEpoch(), scan.lastEpoch),
                Math.max(scan.endOffset, copy.logStart()),
                scan.recordCount - scan.transactions.abortedRecordCount(),
                scan.transactions,
                damage);
    }

    private static final class Scan {
        private final ImportedTransactionTracker transactions = new ImportedTransactionTracker();
        private final long logStart;
        private int lastEpoch = -1;
        private long endOffset;
        private long recordCount;

        private Scan(long logStart) {
            this.logStart = logStart;
        }

        private void segment(Path segment, JournalSegmentOverlay overlay) throws IOException {
            endOffset = Math.max(endOffset, KafkaReplicaFiles.baseOffset(segment));
            try (KafkaSegmentScanner frames =
                    new KafkaSegmentScanner(segment, overlay, KafkaReplicaFiles.baseOffset(segment), WINDOW_BYTES)) {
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

        private void take(KafkaSegmentScanner frames) throws IOException {
            BatchHeader header = frames.header();
            lastEpoch = header.leaderEpoch();
            if (header.isControl()) {
                if (header.recordCount() > 0) {
                    transactions.onMarker(header.producerId(), header.baseOffset(), isCommit(frames));
                }
                return;
            }
            int count = header.lastOffset() < logStart ? 0 : header.recordCount();
            recordCount += count;
            if (header.isTransactional()) {
                transactions.onBatch(header.producerId(), header.baseOffset(), count);
            }
        }

        /** The marker's key has a version and a type, 1 for a commit. */
        private static boolean isCommit(KafkaSegmentScanner frames) throws IOException {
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
