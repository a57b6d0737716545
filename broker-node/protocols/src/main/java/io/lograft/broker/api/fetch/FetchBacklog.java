package io.lograft.broker.api.fetch;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the records that fetch streams have pushed and their consumers have not taken yet. They lie outside the heap, for
 * as long as a consumer is frozen. A few streams may have megabytes, which is fastest; among many, each has little. Safe
 * for use by several threads.
 */
public final class FetchBacklog {
    static final int UNSENT_BYTES = 1 << 20;
    static final int CROWDED_BYTES = 128 << 10;

    private static final int HEAP_BYTES_PER_STREAM = 16 << 20;

    private final long fewStreams;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger backedUp = new AtomicInteger();

    public FetchBacklog(long heapBytesMax) {
        fewStreams = heapBytesMax / HEAP_BYTES_PER_STREAM;
    }

    Share open() {
        return new Share(open.incrementAndGet() <= fewStreams ? UNSENT_BYTES : CROWDED_BYTES);
    }

    /** Of one stream. Owned by: its loop. */
    final class Share {
        private final int unsentBytesMax;
        private boolean isBackedUp;

        private Share(int unsentBytesMax) {
            this.unsentBytesMax = unsentBytesMax;
        }

        /** Nothing more is pushed while so much is unsent. gRPC takes this once, when the stream begins. */
        int unsentBytesMax() {
            return unsentBytesMax;
        }

        /** How large the next message may be, unless a single batch is larger. */
        int pieceBytesMax(int wanted) {
            return backedUp.get() < fewStreams ? wanted : Math.min(wanted, CROWDED_BYTES);
        }

        /** Tells whether the stream has all that it may have unsent. */
        void backedUp(boolean isNow) {
            if (isNow != isBackedUp) {
                isBackedUp = isNow;
                backedUp.addAndGet(isNow ? 1 : -1);
            }
        }

        /** To be called once. */
        void close() {
            backedUp(false);
            open.decrementAndGet();
        }
    }
}
