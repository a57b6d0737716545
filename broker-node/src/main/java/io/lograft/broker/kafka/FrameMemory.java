package io.lograft.broker.kafka;

import io.lograft.broker.concurrent.FairRoom;

/**
 * Bounds what the unanswered requests of all connections take. A connection asks before it reads a request, and waits
 * for its turn while there is no room, so one that has begun can always be read to its end. Small, ordinary and large
 * requests have a share each, so that records which wait for a slow disk hold up no heartbeat. Safe for use by several
 * threads.
 */
final class FrameMemory {
    /** Twice what clients send at most by default. */
    static final int ORDINARY_BYTES_MAX = 2 << 20;

    static final int SMALL_BYTES_MAX = 4 << 10;

    private final FairRoom small;
    private final FairRoom ordinary;
    private final FairRoom large;

    FrameMemory(long bytesMax) {
        small = new FairRoom(bytesMax / 8);
        ordinary = new FairRoom(bytesMax / 8 * 3);
        large = new FairRoom(bytesMax / 2);
    }

    /** Takes so many bytes at once, or else later: then {@code granted} runs once they are taken, on any thread. */
    boolean take(int frameBytes, Runnable granted) {
        return shareOf(frameBytes).take(frameBytes, granted);
    }

    /** Gives back what one frame took. */
    void release(int frameBytes) {
        shareOf(frameBytes).release(frameBytes);
    }

    private FairRoom shareOf(int frameBytes) {
        if (frameBytes <= SMALL_BYTES_MAX) {
            return small;
        }
        return frameBytes <= ORDINARY_BYTES_MAX ? ordinary : large;
    }
}
