package io.lograft.broker.dump;

import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.broker.log.state.AbortIndex;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Verifies one log's transactional batches and markers against each segment's aborted-transaction index, and against
 * the open transactions in producer snapshots, for {@code log dump --verify}.
 */
final class TransactionIndexVerifier {
    private record Open(String snapshotPath, long producerId) {}

    private final LogDumpOutput out;
    /** The first batch that was seen of each transaction without a marker so far, by producer id. */
    private final Map<Long, Long> firstOffsets = new HashMap<>();
    /** The entries of the present segment, by the offset of the marker. */
    private final Map<Long, AbortedTransaction> indexed = new HashMap<>();
    /** The open transactions in the snapshots, by first offset. */
    private final Map<Long, Open> expected = new HashMap<>();

    private String indexPath = "";
    private boolean isIndexDue;

    TransactionIndexVerifier(LogDumpOutput out) {
        this.out = out;
    }

    void expect(String snapshotPath, ProducerStates.Entry entry) {
        if (entry.isOpen()) {
            expected.put(entry.openOffset(), new Open(snapshotPath, entry.producerId()));
        }
    }

    /** The next segment; only a closed one has all its aborts in its index. */
    void segment(String path, boolean isClosed) throws IOException {
        indexPath = LogDumpFileNames.stem(path) + LogDumpFileNames.TRANSACTION_INDEX;
        isIndexDue = isClosed;
        indexed.clear();
        ReadOnlyFiles.readWhole(indexPath, TextFileReader.SIZE_BYTES_MAX)
                .ifPresent(content ->
                        AbortIndex.entriesOf(content).forEach(entry -> indexed.put(entry.markerOffset(), entry)));
    }

    void batch(DumpedBatch frame, BatchHeader header) {
        if (header.recordCount() == 0) {
            // Compaction has removed the records, and maybe the producer id.
            return;
        }
        compareWithSnapshot(header);
        Optional<TransactionMarker> marker = header.isControl() && frame.bytes() != null
                ? TransactionMarker.read(frame.bytes(), 0)
                : Optional.empty();
        if (header.isTransactional() && !header.isControl()) {
            firstOffsets.putIfAbsent(header.producerId(), header.baseOffset());
        }
        Long firstOffset = marker.isPresent() ? firstOffsets.remove(header.producerId()) : null;
        boolean isAbort = marker.isPresent() && marker.get().outcome() == TransactionMarker.Outcome.ABORT;
        AbortedTransaction entry = indexed.get(header.baseOffset());
        if (entry != null && (!isAbort || entry.producerId() != header.producerId())) {
            problem(header, "the batch there is no abort marker of producer " + entry.producerId());
        } else if (entry != null && firstOffset != null && firstOffset < entry.firstOffset()) {
            problem(header, "it began at offset " + firstOffset + ", not at " + entry.firstOffset());
        } else if (entry == null && isAbort && firstOffset != null && isIndexDue) {
            isIndexDue = false;
            out.notice(indexPath, -1, header.baseOffset(), "the index lacks this abort: the broker rebuilds it");
        }
    }

    private void compareWithSnapshot(BatchHeader header) {
        Open open = expected.remove(header.baseOffset());
        if (open != null && (open.producerId() != header.producerId() || !header.isTransactional())) {
            out.problem(
                    open.snapshotPath(),
                    -1,
                    header.baseOffset(),
                    "the snapshot says that a transaction of producer " + open.producerId() + " begins at offset "
                            + header.baseOffset() + ", but the batch there is not part of one");
        }
    }

    private void problem(BatchHeader header, String why) {
        out.problem(
                indexPath,
                -1,
                header.baseOffset(),
                "the index says that a transaction is aborted at offset " + header.baseOffset() + ", but " + why);
    }
}
