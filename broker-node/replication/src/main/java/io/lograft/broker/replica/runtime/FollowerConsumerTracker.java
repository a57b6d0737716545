package io.lograft.broker.replica.runtime;

import io.lograft.broker.replica.ReplicaEvent;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the consumers that fetch from a follower replica, and notifies the replica and its log whether there are any.
 * A Kafka client is counted only while one of its Fetch requests is being served, so consumers are considered gone only
 * after an idle timeout. Thread-safe.
 */
public final class FollowerConsumerTracker {
    private static final long IDLE_TIMEOUT_MS = 10_000;

    private final ReplicaContext partition;
    private final AtomicInteger openCount = new AtomicInteger();
    private final AtomicBoolean arePresent = new AtomicBoolean();
    private volatile boolean hasAnyLeft;

    FollowerConsumerTracker(ReplicaContext partition) {
        this.partition = partition;
    }

    /** A consumer begins to read; {@link #leave} must follow. */
    public void enter() {
        openCount.incrementAndGet();
        announce();
    }

    public void leave() {
        hasAnyLeft = true;
        openCount.decrementAndGet();
    }

    /** Counts bytes that were sent to such a consumer. */
    public void countSent(int bytes) {
        partition.dependencies().metrics().fetchedFromFollower(bytes);
    }

    private void announce() {
        if (arePresent.compareAndSet(false, true)) {
            partition.loop().execute(() -> {
                notifyReplica(true);
                partition.loop().schedule(IDLE_TIMEOUT_MS, this::review);
            });
        }
    }

    private void review() {
        if (openCount.get() > 0 || hasAnyLeft) {
            hasAnyLeft = false;
            partition.loop().schedule(IDLE_TIMEOUT_MS, this::review);
            return;
        }
        notifyReplica(false);
        arePresent.set(false);
        // A consumer that has entered since the check above found the flag still set.
        if (openCount.get() > 0) {
            announce();
        }
    }

    private void notifyReplica(boolean areAnyPresent) {
        partition.log().cacheAsFollower(areAnyPresent);
        partition.on(new ReplicaEvent.ReadersChanged(areAnyPresent));
    }
}
