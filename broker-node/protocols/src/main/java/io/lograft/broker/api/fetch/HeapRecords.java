package io.lograft.broker.api.fetch;

import com.google.protobuf.ByteString;
import io.lograft.broker.replica.transport.LogBytes;
import io.lograft.wire.WireBytes;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Brings batches from the read cache onto the heap, because protobuf and gRPC take only arrays. Batches that are on
 * the heap already, such as those of a log's tail, are not copied.
 */
final class HeapRecords {
    private static final int REUSED_BYTES_MAX = 1 << 20;

    /** A new array would have to be cleared and collected, and would be in no cache of the processor. */
    private static final ThreadLocal<ByteBuffer> REUSED =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(REUSED_BYTES_MAX));

    private HeapRecords() {}

    /**
     * The slices one after the other, independent of the loan that they were read with.
     *
     * @param reusedBytesMin a result of this size or more is valid only until the thread's next call
     */
    static ByteString of(List<ByteBuffer> slices, int reusedBytesMin) {
        if (slices.stream().noneMatch(ByteBuffer::isDirect)) {
            return LogBytes.of(slices);
        }
        int sizeBytes = slices.stream().mapToInt(ByteBuffer::remaining).sum();
        boolean isReused = sizeBytes >= reusedBytesMin && sizeBytes <= REUSED_BYTES_MAX;
        ByteBuffer copy = isReused ? REUSED.get().clear() : ByteBuffer.allocate(sizeBytes);
        slices.forEach(slice -> copy.put(slice.duplicate()));
        return WireBytes.give(copy.flip());
    }
}
