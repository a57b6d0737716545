package io.lograft.broker.log;

import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects whole batches from several buffers into the result of one log read, without copying them. Not thread-safe.
 */
final class LogReadCollector {
    private final long offset;
    private final int bytesMax;
    private final long end;
    private final List<ByteBuffer> slices = new ArrayList<>();
    private long nextOffset;
    private int sizeBytes;

    /**
     * Begins with the batch that holds the offset.
     *
     * @param bytesMax of all batches together, unless the first one alone is larger
     * @param end no batch that reaches beyond this offset is taken
     */
    LogReadCollector(long offset, int bytesMax, long end) {
        this.offset = offset;
        this.bytesMax = bytesMax;
        this.end = end;
        this.nextOffset = offset;
    }

    long nextOffset() {
        return nextOffset;
    }

    boolean isEmpty() {
        return slices.isEmpty();
    }

    int roomBytes() {
        return bytesMax - sizeBytes;
    }

    boolean wantsMore() {
        return sizeBytes < bytesMax && nextOffset < end;
    }

    /**
     * Takes what fits of a buffer that holds {@link #nextOffset}. False if one of its later batches is left over.
     *
     * @param offsetAfter follows the buffer's last batch
     */
    boolean take(ByteBuffer bytes, long offsetAfter) {
        int from = positionOf(bytes, nextOffset);
        boolean isWhole = offsetAfter <= end && bytes.limit() - from <= roomBytes();
        int to = isWhole ? bytes.limit() : endOfBatches(bytes, from, roomBytes(), end, isEmpty());
        if (to > from) {
            nextOffset = to == bytes.limit()
                    ? offsetAfter
                    : BatchHeader.read(bytes, to).baseOffset();
            slices.add(bytes.slice(from, to - from));
            sizeBytes += to - from;
        }
        return to == bytes.limit();
    }

    LogReadResult.Batches batches() {
        return new LogReadResult.Batches(isEmpty() ? slices : fromOffset(), nextOffset, sizeBytes);
    }

    /** Where the batch that holds the offset begins. */
    private static int positionOf(ByteBuffer bytes, long offset) {
        int position = bytes.position();
        BatchHeader header = BatchHeader.read(bytes, position);
        while (header.lastOffset() < offset) {
            position += header.sizeBytes();
            header = BatchHeader.read(bytes, position);
        }
        return position;
    }

    /** Where the last whole batch ends that fits into the size and below the end; the first one fits in any case. */
    static int endOfBatches(ByteBuffer bytes, int from, int maxBytes, long end, boolean isFirst) {
        int position = from;
        while (position + BatchHeader.SIZE_BYTES <= bytes.limit()) {
            BatchHeader header = BatchHeader.read(bytes, position);
            boolean isForced = isFirst && position == from;
            boolean fits = header.sizeBytes() <= maxBytes - (position - from) || isForced;
            boolean isWhole =
                    header.sizeBytes() >= BatchHeader.SIZE_BYTES && header.sizeBytes() <= bytes.limit() - position;
            if (!fits || !isWhole || header.nextOffset() > end) {
                break;
            }
            position += header.sizeBytes();
        }
        return position;
    }

    /**
     * The empty batch that stands for compacted ones may begin before the offset at which a follower resumes: then it
     * is cut to begin there.
     */
    private List<ByteBuffer> fromOffset() {
        ByteBuffer bytes = slices.getFirst();
        BatchHeader first = BatchHeader.read(bytes, 0);
        boolean isFiller = first.recordCount() == 0 && !first.hasProducer() && !first.isControl();
        if (!isFiller || first.baseOffset() >= offset) {
            return slices;
        }
        List<ByteBuffer> handedOut = new ArrayList<>();
        handedOut.add(BatchRewriter.filler(offset, first.lastOffset(), first.leaderEpoch()));
        if (bytes.limit() > first.sizeBytes()) {
            handedOut.add(bytes.slice(first.sizeBytes(), bytes.limit() - first.sizeBytes()));
        }
        handedOut.addAll(slices.subList(1, slices.size()));
        return handedOut;
    }
}
