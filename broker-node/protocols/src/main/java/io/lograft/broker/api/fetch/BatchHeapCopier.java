package io.lograft.broker.api.fetch;

import com.google.protobuf.ByteString;
import io.lograft.broker.replica.transport.BatchByteStringWrapper;
import io.lograft.wire.WireBytes;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Copies fetched batches from the off-heap read cache to the heap, because protobuf and gRPC accept only arrays.
 * Batches that are already on the heap, such as those of a log's tail, are not copied.
 */
final class BatchHeapCopier {
    private static final int REUSED_BYTES_MAX = 1 << 20;

    /** Reused because a new array would have to be zeroed and garbage-collected, and would miss the CPU caches. */
    private static final ThreadLocal<ByteBuffer> REUSED =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(REUSED_BYTES_MAX));

    private BatchHeapCopier() {}

    /**
     * Concatenates the slices. The result stays valid after their buffer loan has ended.
     *
     * @param reusedBytesMin a result of this size or more is valid only until the thread's next call
     */
    static ByteString of(List<ByteBuffer> slices, int reusedBytesMin) {
        if (slices.stream().noneMatch(ByteBuffer::isDirect)) {
            return BatchByteStringWrapper.of(slices);
        }
        int sizeBytes = slices.stream().mapToInt(ByteBuffer::remaining).sum();
        boolean isReused = sizeBytes >= reusedBytesMin && sizeBytes <= REUSED_BYTES_MAX;
        ByteBuffer copy = isReused ? REUSED.get().clear() : ByteBuffer.allocate(sizeBytes);
        slices.forEach(slice -> copy.put(slice.duplicate()));
        return WireBytes.give(copy.flip());
    }
}
