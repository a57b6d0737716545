package io.lograft.broker.concurrent;

import java.util.ArrayDeque;

/** A budget of bytes, which requests get in the order of their asking. Safe for use by several threads. */
public final class FifoByteBudget {
    private record Waiting(long bytes, Runnable granted) {}

    private final long bytesMax;

    // Guarded by this object's monitor.
    private long takenBytes;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    public FifoByteBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Takes so many bytes if nobody waits and they fit. */
    public synchronized boolean tryTake(long bytes) {
        boolean isTaken = waiting.isEmpty() && hasRoom(bytes);
        takenBytes += isTaken ? bytes : 0;
        return isTaken;
    }

    /** Takes so many bytes at once, or else later: then {@code granted} runs once they are taken, on any thread. */
    public synchronized boolean take(long bytes, Runnable granted) {
        if (tryTake(bytes)) {
            return true;
        }
        waiting.addLast(new Waiting(bytes, granted));
        return false;
    }

    /** A request that is larger than the room may have it alone. */
    private boolean hasRoom(long bytes) {
        return takenBytes == 0 || takenBytes + bytes <= bytesMax;
    }

    public void release(long bytes) {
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
