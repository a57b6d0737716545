package io.lograft.broker.remote.store;

import io.lograft.broker.concurrent.EventLoop;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the byte rate of either uploads to or downloads from remote storage. A transfer waits until the earlier
 * transfers would have finished at the allowed rate. Idle time is not saved up for a burst. Thread-safe.
 */
public final class RemoteTransferRateLimiter {
    /** A long wait is taken in parts of this length, so that another rate ends it. */
    private static final long WAIT_MS_MAX = 1_000;

    private volatile long bytesPerSecond;
    private double nextMs = -Double.MAX_VALUE;
    private long totalDelayMs;

    public RemoteTransferRateLimiter(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    public static RemoteTransferRateLimiter unlimited() {
        return new RemoteTransferRateLimiter(Long.MAX_VALUE);
    }

    /** Changes the rate. The transfers that are waiting are counted again, at the new rate. */
    public synchronized void limitTo(long newBytesPerSecond) {
        if (newBytesPerSecond != bytesPerSecond) {
            bytesPerSecond = newBytesPerSecond;
            nextMs = -Double.MAX_VALUE;
        }
    }

    /** Counts a transfer, and returns a future that completes when it may begin. Call it on the loop. */
    public CompletableFuture<Void> turn(long bytes, EventLoop loop) {
        long rate = bytesPerSecond;
        long nowMs = loop.clock().nowMs();
        CompletableFuture<Void> turn = new CompletableFuture<>();
        await(new Waiting(bytes, rate, nowMs + reserve(bytes, nowMs)), loop, turn);
        return turn;
    }

    private record Waiting(long bytes, long rate, long beginMs) {}

    private void await(Waiting counted, EventLoop loop, CompletableFuture<Void> turn) {
        long rate = bytesPerSecond;
        long nowMs = loop.clock().nowMs();
        Waiting waiting = rate == counted.rate()
                ? counted
                : new Waiting(counted.bytes(), rate, nowMs + reserve(counted.bytes(), nowMs));
        if (waiting.beginMs() <= nowMs) {
            turn.complete(null);
        } else {
            loop.schedule(Math.min(waiting.beginMs() - nowMs, WAIT_MS_MAX), () -> await(waiting, loop, turn));
        }
    }

    /** Counts a transfer, and returns in how many milliseconds it may begin. */
    public synchronized long reserve(long bytes, long nowMs) {
        double beginMs = Math.max((double) nowMs, nextMs);
        nextMs = beginMs + 1_000.0 * (double) bytes / (double) bytesPerSecond;
        long delayMs = (long) (beginMs - (double) nowMs);
        totalDelayMs += delayMs;
        return delayMs;
    }

    /** The sum of all delays so far. */
    public synchronized long totalDelayMs() {
        return totalDelayMs;
    }
}
