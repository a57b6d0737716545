package io.lograft.broker.log.damage;

import io.lograft.broker.log.state.EpochHistory;
import io.lograft.model.EpochStart;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import java.nio.ByteBuffer;

/**
 * The batch that stands for a damaged range in a copy of a log. It is an empty batch whose checksum is inverted. So it keeps
 * the offsets and the leader epoch, while every reader, of any version, treats it as damage and never skips it.
 */
public final class DamagePlaceholder {
    private DamagePlaceholder() {}

    /** Returns a placeholder for as many of the offsets from {@code from} to below {@code end} as one batch can cover. */
    public static ByteBuffer of(long from, long end, EpochHistory epochs) {
        ByteBuffer batch = filler(from, end, epochs);
        return batch.putInt(BatchHeader.CRC_POSITION, ~batch.getInt(BatchHeader.CRC_POSITION));
    }

    /** Returns a valid empty batch for as many of these offsets as have the same leader epoch, and fit into a batch. */
    public static ByteBuffer filler(long from, long end, EpochHistory epochs) {
        // The history begins at the log start, and its first epoch also serves for the offsets before that.
        int epoch = Math.max(
                epochs.epochAt(from),
                epochs.starts().isEmpty() ? 0 : epochs.starts().getFirst().epoch());
        long epochEnd = epochs.starts().stream()
                .filter(start -> start.epoch() > epoch)
                .mapToLong(EpochStart::startOffset)
                .min()
                .orElse(end);
        return BatchRewriter.filler(
                from, from + Math.min(Math.min(end, epochEnd) - 1 - from, Integer.MAX_VALUE), epoch);
    }

    public static boolean is(BatchHeader header) {
        if (header.sizeBytes() != BatchHeader.SIZE_BYTES || header.recordCount() != 0 || header.lastOffsetDelta() < 0) {
            return false;
        }
        return header.crc()
                == ~BatchRewriter.filler(0, header.lastOffsetDelta(), 0).getInt(BatchHeader.CRC_POSITION);
    }

    /** Returns true if the buffer holds one placeholder and nothing else, as a leader sends it. */
    public static boolean isAlone(ByteBuffer batches) {
        return batches.remaining() == BatchHeader.SIZE_BYTES && is(BatchHeader.read(batches, batches.position()));
    }
}
