package io.lograft.broker.log;

import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.StoredBatchChecks;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Overwrites damaged batches in a segment with another replica's copies. Replicas have identical batches at the same
 * offset and epoch, unless compaction has changed one. So a patch restores the original bytes, and an interrupted one
 * leaves the log no worse.
 */
public final class SegmentRepairPatch {
    private final long truncations;
    private final LogFile file;
    private final long position;
    private final ByteBuffer batches;

    private SegmentRepairPatch(long truncations, LogFile file, long position, ByteBuffer batches) {
        this.truncations = truncations;
        this.file = file;
        this.position = position;
        this.batches = batches;
    }

    /** Takes as many of the offered batches as reach exactly to an intact header, or to the segment's end. */
    static Optional<SegmentRepairPatch> plan(LogView view, long offset, ByteBuffer offered) throws IOException {
        SegmentVerificationResult run = SegmentVerificationResult.of(view, offset, 1);
        CorruptLogException damage = run.damage().orElse(null);
        List<BatchHeader> headers = new ArrayList<>();
        if (damage == null || StoredBatchChecks.readAll(offered, damage.offset(), 0, headers) != null) {
            return Optional.empty();
        }
        SegmentView segment = view.segment(view.segmentOf(run.nextOffset()));
        long end = damage.position();
        for (BatchHeader header : headers) {
            if (view.epochs().epochAt(header.lastOffset()) != header.leaderEpoch()
                    || !isCompactedAlike(segment, end, header)) {
                break;
            }
            end += header.sizeBytes();
            if (continuesAt(segment, end, header.nextOffset())) {
                return Optional.of(new SegmentRepairPatch(
                        view.truncations(), segment.log(), damage.position(), offered.slice(offered.position(), (int)
                                (end - damage.position()))));
            }
        }
        return Optional.empty();
    }

    /** Each replica compacts by itself, so a batch that has lost records must have the checksum that is stored here. */
    private static boolean isCompactedAlike(SegmentView segment, long position, BatchHeader offered)
            throws IOException {
        if (offered.recordCount() == offered.lastOffsetDelta() + 1) {
            return true;
        }
        ByteBuffer own = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
        return segment.log().read(own, position) == BatchHeader.SIZE_BYTES
                && BatchHeader.read(own, 0).crc() == offered.crc();
    }

    private static boolean continuesAt(SegmentView segment, long position, long offset) throws IOException {
        return position == segment.sizeBytes()
                ? offset == segment.nextOffset()
                : new SegmentBatchScanner(segment.log(), position, segment.sizeBytes(), offset).nextHeader();
    }

    boolean writeTo(LogView view) throws IOException {
        boolean isCurrent = view.truncations() == truncations
                && IntStream.range(0, view.segmentCount())
                        .anyMatch(i -> view.segment(i).log().equals(file));
        if (isCurrent) {
            file.write(position, batches.duplicate());
        }
        return isCurrent;
    }

    /** Makes a written patch durable. Any thread that may block. */
    public void force() throws IOException {
        file.force();
    }

    @Override
    public String toString() {
        return batches.remaining() + " bytes of " + file.path() + " at position " + position;
    }
}
