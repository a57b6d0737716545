package io.lograft.broker.host;

import io.lograft.broker.log.move.ReplicaFileCopier;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the byte rate at which a replica is copied to another log directory, and aborts the copy when the broker
 * stops. Used by one thread.
 */
final class DirectoryMoveRateLimiter implements ReplicaFileCopier.RateLimiter {
    private static final long NS_PER_SECOND = 1_000_000_000L;

    /** A long pause is taken in parts of this length, so that a higher rate ends it. */
    private static final long PAUSE_NS_MAX = NS_PER_SECOND / 5;

    private final LongSupplier bytesPerSecond;
    private final CountDownLatch stopped;
    private final DirectoryMoveProgress progress;
    private long bytes;
    private boolean isUnlimited;

    /** The rate in use, and the time and the count of bytes at which it began to apply. */
    private long rate;

    private long rateSinceNs;
    private long bytesBeforeRate;

    DirectoryMoveRateLimiter(LongSupplier bytesPerSecond, CountDownLatch stopped, DirectoryMoveProgress progress) {
        this.bytesPerSecond = bytesPerSecond;
        this.stopped = stopped;
        this.progress = progress;
        useRate(bytesPerSecond.getAsLong());
    }

    private void useRate(long newRate) {
        rate = newRate;
        rateSinceNs = System.nanoTime();
        bytesBeforeRate = bytes;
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
        try {
            for (long pauseNs = pauseNs(); pauseNs > 0; pauseNs = pauseNs()) {
                if (stopped.await(Math.min(pauseNs, PAUSE_NS_MAX), TimeUnit.NANOSECONDS)) {
                    return false;
                }
            }
            return stopped.getCount() > 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private long pauseNs() {
        long wanted = bytesPerSecond.getAsLong();
        if (wanted != rate) {
            useRate(wanted);
        }
        return dueNs(bytes - bytesBeforeRate, rate) - (System.nanoTime() - rateSinceNs);
    }

    /** How long so many bytes take at that rate. */
    static long dueNs(long bytes, long bytesPerSecond) {
        return (long) ((double) bytes / bytesPerSecond * NS_PER_SECOND);
    }
}
