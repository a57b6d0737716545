package io.lograft.broker.host;

import io.lograft.broker.log.move.ReplicaFileCopier;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Limits the byte rate at which a replica is copied to another log directory, and aborts the copy when the broker
 * stops. Used by one thread.
 */
final class DirectoryMoveRateLimiter implements ReplicaFileCopier.RateLimiter {
    private static final long NS_PER_SECOND = 1_000_000_000L;

    private final long bytesPerSecond;
    private final CountDownLatch stopped;
    private final DirectoryMoveProgress progress;
    private final long startNs;
    private long bytes;
    private boolean isUnlimited;

    DirectoryMoveRateLimiter(long bytesPerSecond, CountDownLatch stopped, DirectoryMoveProgress progress) {
        this.bytesPerSecond = bytesPerSecond;
        this.stopped = stopped;
        this.progress = progress;
        this.startNs = System.nanoTime();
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
            long pauseNs = dueNs(bytes, bytesPerSecond) - (System.nanoTime() - startNs);
            return !stopped.await(Math.max(0, pauseNs), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** How long so many bytes take at that rate. */
    static long dueNs(long bytes, long bytesPerSecond) {
        return (long) ((double) bytes / bytesPerSecond * NS_PER_SECOND);
    }
}
