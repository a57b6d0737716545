package io.lograft.broker.log;

import java.nio.ByteBuffer;
import java.util.List;

/** The result of reading a partition's log: batches, or an out-of-range offset. */
public sealed interface LogReadResult {

    /**
     * Whole batches, undecoded and in order. The first one may begin before the offset asked for, if that lies inside
     * it.
     *
     * @param slices buffers to be read, one or more batches each; their bytes must not be changed, and last as long as
     *     the memory that the reader gave. Empty where there is nothing between the offset asked for and the end given.
     * @param nextOffset offset that follows the last batch; the offset asked for where there is none
     * @param sizeBytes sum of the slices' sizes
     */
    record Batches(List<ByteBuffer> slices, long nextOffset, int sizeBytes) implements LogReadResult {}

    /** The offset is below the log's start or above its end. */
    record OutOfRange(long logStartOffset, long logEndOffset) implements LogReadResult {}
}
