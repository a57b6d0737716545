package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.Pacer;
import io.lograft.broker.log.move.ReplicaFileCopier;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the byte rate at which a replica is copied to another log directory, and aborts the copy when the broker
 * stops. Used by one thread.
 */
final class DirectoryMoveRateLimiter implements ReplicaFileCopier.RateLimiter {
    private static final long BURST_MS = 100;

    /** A long pause is taken in parts of this length, so that a higher rate ends it. */
    private static final long PAUSE_MS_MAX = 200;

    private final LongSupplier bytesPerSecond;
    private final CountDownLatch stopped;
    private final DirectoryMoveProgress progress;
    private final Pacer pacer;
    private long bytes;
    private boolean isUnlimited;

    DirectoryMoveRateLimiter(LongSupplier bytesPerSecond, CountDownLatch stopped, DirectoryMoveProgress progress) {
        this.bytesPerSecond = bytesPerSecond;
        this.stopped = stopped;
        this.progress = progress;
        this.pacer = new Pacer((double) bytesPerSecond.getAsLong(), BURST_MS);
    }

    /** Removes the limit for the last part of the copy, during which the replica is stopped. */
    void removeLimit() {
        isUnlimited = true;
    }

    @Override
    public boolean copied(int count) {
        bytes += count;
        progress.copied(bytes);
        if (isUnlimited) {
            return stopped.getCount() > 0;
        }
        pacer.add(count, Clock.SYSTEM.nowMs());
        try {
            for (long pauseMs = pauseMs(); pauseMs > 0; pauseMs = pauseMs()) {
                if (stopped.await(Math.min(pauseMs, PAUSE_MS_MAX), TimeUnit.MILLISECONDS)) {
                    return false;
                }
            }
            return stopped.getCount() > 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private long pauseMs() {
        pacer.restartAt((double) bytesPerSecond.getAsLong());
        return pacer.waitMs(Clock.SYSTEM.nowMs());
    }
}
