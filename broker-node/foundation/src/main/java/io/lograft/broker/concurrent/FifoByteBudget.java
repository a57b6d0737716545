package io.lograft.broker.concurrent;

import java.util.ArrayDeque;

/** A budget of bytes that is granted to requests in arrival order. Thread-safe. */
public final class FifoByteBudget {
    private record Waiting(long bytes, Runnable granted) {}

    private final long bytesMax;

    // Changed only under this object's monitor.
    private volatile long takenBytes;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    public FifoByteBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the bytes that are reserved now. Takes no lock. */
    public long takenBytes() {
        return takenBytes;
    }

    /** Reserves the bytes if they fit and no request is waiting. */
    public synchronized boolean tryTake(long bytes) {
        boolean isTaken = waiting.isEmpty() && hasRoom(bytes);
        takenBytes += isTaken ? bytes : 0;
        return isTaken;
    }

    /**
     * Reserves the bytes and returns true, or returns false and runs {@code granted} on any thread once they are
     * reserved.
     */
    public synchronized boolean take(long bytes, Runnable granted) {
        if (tryTake(bytes)) {
            return true;
        }
        waiting.addLast(new Waiting(bytes, granted));
        return false;
    }

    /** Returns whether the bytes fit. A request larger than the budget fits if nothing else is reserved. */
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
