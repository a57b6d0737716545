package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.config.MirrorHoldConfig;
import io.lograft.broker.log.retention.DeletionDelayTracker;
import java.util.function.LongSupplier;

/**
 * Applies a mirror's {@link MirrorHoldConfig} to the retention of a partition. It comes before the hold of queues, so that
 * those write no dead letters for records that stay. Thread-safe.
 */
final class MirrorRetentionHold implements RetentionHold {
    private final LongSupplier nowMs;
    private final DeletionDelayTracker delayed = new DeletionDelayTracker();
    private volatile RetentionHold next = RetentionHold.NONE;
    private volatile long releasedBelow;
    private MirrorHoldConfig config = MirrorHoldConfig.NONE;

    MirrorRetentionHold(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    synchronized void configure(MirrorHoldConfig newer) {
        config = newer;
    }

    /** Sets the hold that gets the records which this one has released. */
    void precede(RetentionHold other) {
        next = other;
    }

    @Override
    public long heldFrom() {
        return Math.min(ownHeldFrom(), next.heldFrom());
    }

    @Override
    public void expiredBelow(long offset) {
        releasedBelow = release(offset);
        next.expiredBelow(releasedBelow);
    }

    /** Returns the first expired record that the next hold keeps, or {@code Long.MAX_VALUE} if retention does not wait for it. */
    long awaitedFromNext() {
        long heldFrom = next.heldFrom();
        return heldFrom < releasedBelow ? heldFrom : Long.MAX_VALUE;
    }

    private synchronized long release(long expiredBelow) {
        if (config.isActive()) {
            delayed.wantedBelow(expiredBelow, config.delayMs(), nowMs.getAsLong());
        }
        return Math.min(expiredBelow, ownHeldFrom());
    }

    synchronized long ownHeldFrom() {
        return config.isActive() ? Math.max(config.fromOffset(), delayed.dueBelow()) : Long.MAX_VALUE;
    }
}
