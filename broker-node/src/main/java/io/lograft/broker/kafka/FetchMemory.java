package io.lograft.broker.kafka;

import io.lograft.broker.service.ReadBuffers;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the records that all fetches have read and not yet sent. A consumer may leave an answer unread for minutes, so
 * answers shrink as the memory fills, and other consumers go on. Safe for use by several threads.
 */
final class FetchMemory {
    private static final int ANSWER_BYTES_MAX = 8 << 20;
    /** A socket takes so much at once, whether its consumer reads or not. */
    private static final int ANSWER_BYTES_MIN = 16 << 10;

    private static final int SHARES = 8;

    private final ReadBuffers buffers = ReadBuffers.offHeap();
    private final AtomicLong freeBytes;
    /** For answers of the smallest size only. */
    private final long reservedBytes;

    FetchMemory(long bytesMax) {
        freeBytes = new AtomicLong(bytesMax);
        reservedBytes = bytesMax / 2;
    }

    /** How large an answer may get now; 0 while the memory is used up. */
    int answerBytesMax() {
        long free = freeBytes.get();
        return free <= 0 ? 0 : Math.clamp((free - reservedBytes) / SHARES, ANSWER_BYTES_MIN, ANSWER_BYTES_MAX);
    }

    ReadBuffers.Loan loan() {
        return buffers.loan();
    }

    void take(int bytes) {
        freeBytes.addAndGet(-bytes);
    }

    void release(int bytes) {
        freeBytes.addAndGet(bytes);
    }
}
