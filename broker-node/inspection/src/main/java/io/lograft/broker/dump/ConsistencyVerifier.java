package io.lograft.broker.dump;

import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.model.EpochStart;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Verifies one partition's log across its segments, for {@code log dump --verify}. Offsets must be contiguous, or
 * increasing if the log is compacted. Leader epochs must never decrease, and must match the leader epoch checkpoint.
 * The batches' producer ids, epochs and sequences must match the producer snapshot files.
 */
final class ConsistencyVerifier {
    /** Entries of snapshots that are compared with the log; of more the structure is checked only. */
    private static final int SNAPSHOT_ENTRIES_MAX = 200_000;

    private final LogDumpOutput out;
    private final PartitionDumpContext context;
    private final Map<Long, ProducerStates.Entry> producers = new HashMap<>();
    private final TransactionIndexVerifier transactions;
    private String snapshotPath = "";
    private long firstOffset;
    private long nextOffset = -1;
    private int lastEpoch = -1;
    private int epochsPassed;
    private long gaps;
    private long gapOffsets;

    ConsistencyVerifier(LogDumpOutput out, PartitionDumpContext context) {
        this.out = out;
        this.context = context;
        this.transactions = new TransactionIndexVerifier(out);
    }

    /** Registers a producer snapshot's entries for comparison with the batches. Returns false if there are too many. */
    boolean expectSnapshot(String path, byte[] snapshot) {
        List<ProducerStates.Entry> entries =
                ProducerSnapshotCodec.decode(snapshot).orElse(List.of());
        if (producers.size() + entries.size() > SNAPSHOT_ENTRIES_MAX) {
            return false;
        }
        snapshotPath = path;
        for (ProducerStates.Entry entry : entries) {
            if (entry.hasBatch()) {
                producers.put(entry.lastOffset(), entry);
            }
            transactions.expect(path, entry);
        }
        return true;
    }

    /** A segment that begins at this offset is next. */
    void segment(String path, long base) throws IOException {
        transactions.segment(path, !context.isActive(base));
        if (nextOffset < 0) {
            nextOffset = base;
            firstOffset = base;
        } else if (base < nextOffset) {
            out.problem(
                    path,
                    0,
                    base,
                    "the segment begins at offset " + base + ", but the one before it ends at " + (nextOffset - 1));
            nextOffset = base;
        } else if (base > nextOffset) {
            gap(path, 0, base, "the segment begins at offset " + base);
        }
    }

    void frame(String path, DumpedBatch frame) {
        if (frame.baseOffset() < nextOffset) {
            out.problem(
                    path,
                    frame.position(),
                    frame.baseOffset(),
                    "the batch begins at offset " + frame.baseOffset() + ", but offset " + nextOffset + " is next");
        } else if (nextOffset >= 0 && frame.baseOffset() > nextOffset) {
            gap(path, frame.position(), frame.baseOffset(), "the batch begins at offset " + frame.baseOffset());
        }
        nextOffset = Math.max(nextOffset, frame.nextOffset());
        BatchHeader header = frame.header();
        if (header != null) {
            epoch(path, frame, header.leaderEpoch());
            producer(path, frame, header);
            transactions.batch(frame, header);
        }
    }

    private void gap(String path, long position, long offset, String text) {
        if (offset <= context.compactedTo()) {
            gaps++;
            gapOffsets += offset - nextOffset;
        } else {
            out.problem(
                    path,
                    position,
                    offset,
                    text + ", but offset " + nextOffset
                            + " is next; gaps are legal only in a compacted log, and this log is not marked as compacted");
        }
        nextOffset = offset;
    }

    private void epoch(String path, DumpedBatch frame, int epoch) {
        if (epoch < lastEpoch) {
            out.problem(path, frame.position(), frame.baseOffset(), "leader epoch " + epoch + " follows " + lastEpoch);
        }
        lastEpoch = Math.max(lastEpoch, epoch);
        boolean isRecorded = context.isClean() || frame.lastOffset() < context.recoveryPoint();
        if (context.epochs().isEmpty() || !isRecorded || epoch < 0) {
            return;
        }
        List<EpochStart> starts = context.epochs().get().starts();
        while (epochsPassed < starts.size() && starts.get(epochsPassed).startOffset() <= frame.lastOffset()) {
            epochsPassed++;
        }
        int expected = epochsPassed == 0 ? -1 : starts.get(epochsPassed - 1).epoch();
        // A segment may begin below the log start, of which the checkpoint says nothing any more.
        boolean isBelowStart =
                epochsPassed == 0 && (!context.isClean() || frame.lastOffset() < context.logStartOffset());
        if (expected != epoch && !isBelowStart) {
            String checkpoint = context.directory() + "/" + LogDumpFileNames.EPOCHS;
            out.problem(
                    checkpoint,
                    -1,
                    frame.baseOffset(),
                    "the checkpoint says leader epoch " + expected
                            + " for offset " + frame.baseOffset() + ", the batch at position " + frame.position()
                            + " of "
                            + LogDumpFileNames.of(path) + " has " + epoch);
        }
    }

    private void producer(String path, DumpedBatch frame, BatchHeader header) {
        ProducerStates.Entry expected = producers.remove(frame.lastOffset());
        if (expected == null) {
            return;
        }
        boolean fits = expected.producerId() == header.producerId()
                && expected.epoch() == header.producerEpoch()
                && expected.lastSequence() == header.lastSequence();
        // Compaction puts an empty batch without a producer in the place of removed ones, and leaves older snapshots
        // alone.
        boolean isFiller = header.recordCount() == 0 && !header.hasProducer();
        if (!fits && !header.isControl() && !isFiller) {
            out.problem(
                    snapshotPath,
                    -1,
                    frame.lastOffset(),
                    "the snapshot says producer " + expected.producerId()
                            + ", epoch " + expected.epoch() + ", sequence " + expected.lastSequence()
                            + ", the batch at position "
                            + frame.position() + " of " + LogDumpFileNames.of(path) + " has " + header.producerId()
                            + ", "
                            + header.producerEpoch() + ", " + header.lastSequence());
        }
    }

    /** A segment was deleted before it was read: the next one may begin at any offset. */
    void onSegmentDeleted() {
        nextOffset = -1;
    }

    /**
     * Runs the final checks after the last segment.
     *
     * @param isWhole whether every segment was read
     */
    void end(boolean isWhole) {
        if (gaps > 0) {
            String limit = context.compactedTo() == Long.MAX_VALUE ? "" : " up to " + context.compactedTo();
            out.notice(
                    context.directory(),
                    -1,
                    -1,
                    "the log is compacted" + limit + ": " + gaps + " gaps between batches, of " + gapOffsets
                            + " offsets in all, are legal");
        }
        if (!isWhole || context.compactedTo() > 0) {
            return;
        }
        producers.values().stream()
                .filter(entry -> entry.lastOffset() >= firstOffset && entry.lastOffset() < nextOffset)
                .mapToLong(ProducerStates.Entry::lastOffset)
                .sorted()
                .limit(1)
                .forEach(offset -> out.problem(
                        snapshotPath,
                        -1,
                        offset,
                        "a batch of producer "
                                + producers.get(offset).producerId() + " ends at offset " + offset
                                + " by the snapshot, but none does in the log"));
    }

    /** The offset after the last batch; -1 where there was nothing. */
    long nextOffset() {
        return nextOffset;
    }
}
