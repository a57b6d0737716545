package io.lograft.broker.api.fetch;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the bytes that gRPC fetch streams buffer for consumers that have not read them yet. These buffers are
 * off-heap, and stay for as long as a consumer is stuck. A few streams may buffer megabytes, which is fastest. If there
 * are many, each gets little. Thread-safe.
 */
public final class FetchSendBufferLimiter {
    static final int UNSENT_BYTES = 1 << 20;
    static final int CROWDED_BYTES = 128 << 10;

    private static final int HEAP_BYTES_PER_STREAM = 16 << 20;

    private final long fewStreams;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger backedUp = new AtomicInteger();

    public FetchSendBufferLimiter(long heapBytesMax) {
        fewStreams = heapBytesMax / HEAP_BYTES_PER_STREAM;
    }

    StreamLimit open() {
        return new StreamLimit(open.incrementAndGet() <= fewStreams ? UNSENT_BYTES : CROWDED_BYTES);
    }

    /** The limit of one stream. Owned by: the stream's loop. */
    final class StreamLimit {
        private final int unsentBytesMax;
        private boolean isBackedUp;

        private StreamLimit(int unsentBytesMax) {
            this.unsentBytesMax = unsentBytesMax;
        }

        /** Returns the number of unsent bytes at which pushing stops. gRPC reads it once, when the stream begins. */
        int unsentBytesMax() {
            return unsentBytesMax;
        }

        /** Returns the size limit of the next message. A single batch may exceed it. */
        int pieceBytesMax(int wanted) {
            return backedUp.get() < fewStreams ? wanted : Math.min(wanted, CROWDED_BYTES);
        }

        /** Records whether the stream's send buffer is full. */
        void backedUp(boolean isNow) {
            if (isNow != isBackedUp) {
                isBackedUp = isNow;
                backedUp.addAndGet(isNow ? 1 : -1);
            }
        }

        /** Unregisters the stream. Must be called exactly once. */
        void close() {
            backedUp(false);
            open.decrementAndGet();
        }
    }
}
