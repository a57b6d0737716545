package io.lograft.broker.kafka;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;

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

    private final Share small;
    private final Share ordinary;
    private final Share large;

    FrameMemory(long bytesMax) {
        small = new Share(bytesMax / 8);
        ordinary = new Share(bytesMax / 8 * 3);
        large = new Share(bytesMax / 2);
    }

    /** Takes so many bytes at once, or else later: then {@code granted} runs once they are taken, on any thread. */
    boolean take(int frameBytes, Runnable granted) {
        return shareOf(frameBytes).take(frameBytes, granted);
    }

    /** Gives back what one frame took. */
    void release(int frameBytes) {
        shareOf(frameBytes).release(frameBytes);
    }

    private Share shareOf(int frameBytes) {
        if (frameBytes <= SMALL_BYTES_MAX) {
            return small;
        }
        return frameBytes <= ORDINARY_BYTES_MAX ? ordinary : large;
    }

    private record Waiting(int bytes, Runnable granted) {}

    private static final class Share {
        private final long bytesMax;

        @GuardedBy("this")
        private long takenBytes;

        @GuardedBy("this")
        private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

        Share(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        synchronized boolean take(int bytes, Runnable granted) {
            if (waiting.isEmpty() && hasRoom(bytes)) {
                takenBytes += bytes;
                return true;
            }
            waiting.addLast(new Waiting(bytes, granted));
            return false;
        }

        /** A request that is larger than the bound may be read alone. */
        @GuardedBy("this")
        private boolean hasRoom(int bytes) {
            return takenBytes == 0 || takenBytes + bytes <= bytesMax;
        }

        void release(long bytes) {
            ArrayDeque<Runnable> granted = new ArrayDeque<>();
            synchronized (this) {
                takenBytes -= bytes;
                while (!waiting.isEmpty() && hasRoom(waiting.peekFirst().bytes())) {
                    Waiting next = waiting.pollFirst();
                    takenBytes += next.bytes();
                    granted.addLast(next.granted());
                }
            }
            granted.forEach(Runnable::run);
        }
    }
}
