package io.lograft.broker.remote.store;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Pacer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the byte rate of either uploads to or downloads from remote storage. A transfer waits until the earlier
 * transfers would have finished at the allowed rate. Idle time is not saved up for a burst. Thread-safe.
 */
public final class RemoteTransferRateLimiter {
    /** A long wait is taken in parts of this length, so that another rate ends it. */
    private static final long WAIT_MS_MAX = 1_000;

    /** A transfer that may begin at a place of the pacer, as counted at this rate. */
    private record Waiting(long bytes, long rate, double place) {}

    private final Pacer pacer;
    private final LongAdder totalDelayMs = new LongAdder();
    private volatile long bytesPerSecond;

    public RemoteTransferRateLimiter(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
        this.pacer = new Pacer((double) bytesPerSecond, 0);
    }

    /** Changes the rate. The transfers that are waiting are counted again, at the new rate. */
    public synchronized void limitTo(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
        pacer.restartAt((double) newBytesPerSecond);
    }

    /** Counts a transfer, and returns a future that completes when it may begin. The loop runs the timers. */
    public CompletableFuture<Void> turn(long bytes, EventLoop loop) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        completeInTurn(count(bytes, loop.clock().nowMs()), loop, turn);
        return turn;
    }

    private synchronized Waiting count(long bytes, long nowMs) {
        double place = pacer.add((double) bytes, nowMs) - (double) bytes;
        totalDelayMs.add(pacer.waitMs(place, nowMs));
        return new Waiting(bytes, bytesPerSecond, place);
    }

    private void completeInTurn(Waiting counted, EventLoop loop, CompletableFuture<Void> turn) {
        long nowMs = loop.clock().nowMs();
        Waiting waiting = counted.rate() == bytesPerSecond ? counted : count(counted.bytes(), nowMs);
        long waitMs = pacer.waitMs(waiting.place(), nowMs);
        if (waitMs == 0) {
            turn.complete(null);
        } else {
            loop.schedule(Math.min(waitMs, WAIT_MS_MAX), () -> completeInTurn(waiting, loop, turn));
        }
    }

    /** The sum of all delays so far. */
    public long totalDelayMs() {
        return totalDelayMs.sum();
    }
}
