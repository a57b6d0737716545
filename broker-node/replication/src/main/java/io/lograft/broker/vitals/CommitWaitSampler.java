package io.lograft.broker.vitals;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.SlowCommitTally;
import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Measures for how long the commits of one partition loop have recently waited for each broker alone. A timer on that
 * loop looks at the leaders whose commits wait. If the timer itself is late, as after a slow write or a pause, then the
 * commits have waited for this broker.
 *
 * <p>It keeps the last 10 seconds.
 *
 * <p>Owned by: metadata loop, except for {@link #sample} and its two times.
 */
final class CommitWaitSampler {
    private static final long SAMPLE_MS = 100;

    /** This is less than a verdict needs, so a single pause that is over causes none. */
    private static final long INTERVAL_MS_MAX = 3_000;

    /** A loop that stands still cannot see new requests, so it is assumed to have some this long after the last. */
    private static final long ACTIVE_MS = 1_000;

    private final BrokerId self;
    private final EventLoop owner;
    private final BrokerHealthSampler.PartitionLoop watched;
    private final LongSupplier slowMs;
    private final Map<BrokerId, RecentSum> waitedMs = new TreeMap<>();
    private final RecentSum allFollowersMs = new RecentSum();
    private final RecentSum lateMs = new RecentSum();

    private long sampledMs;
    private long activeUntilMs = Long.MIN_VALUE;

    CommitWaitSampler(BrokerId self, EventLoop owner, BrokerHealthSampler.PartitionLoop watched, LongSupplier slowMs) {
        this.self = self;
        this.owner = owner;
        this.watched = watched;
        this.slowMs = slowMs;
    }

    void start() {
        sampledMs = watched.loop().clock().nowMs();
        watched.loop().scheduleEvery(SAMPLE_MS, this::sample);
    }

    private void sample() {
        long nowMs = watched.loop().clock().nowMs();
        long delayMs = Math.max(0, nowMs - sampledMs - SAMPLE_MS);
        long intervalMs = Math.min(nowMs - sampledMs, INTERVAL_MS_MAX);
        boolean isLate = delayMs >= slowMs.getAsLong();
        // A late loop has not read the acknowledgements either, which is not the fault of the followers.
        SlowCommitTally tally = new SlowCommitTally(slowMs.getAsLong() + 2 * delayMs, nowMs);
        if (watched.addCommitWaitsTo(tally)) {
            activeUntilMs = nowMs + ACTIVE_MS;
        }
        Set<BrokerId> slow = tally.slowBrokers();
        if (isLate && sampledMs < activeUntilMs) {
            slow.add(self);
        }
        sampledMs = nowMs;
        boolean areAllFollowersSlow = tally.areAllFollowersSlow();
        if (isLate || areAllFollowersSlow || !slow.isEmpty()) {
            owner.execute(() -> {
                slow.forEach(broker -> waitedMs.computeIfAbsent(broker, first -> new RecentSum())
                        .add(intervalMs, nowMs));
                allFollowersMs.add(areAllFollowersSlow ? intervalMs : 0, nowMs);
                lateMs.add(isLate ? intervalMs : 0, nowMs);
            });
        }
    }

    /** Raises each broker's time in {@code greatestMs} to the time for which this loop has waited for it. */
    void mergeWaitsInto(Map<BrokerId, Long> greatestMs, long nowMs) {
        waitedMs.values().removeIf(sum -> sum.at(nowMs) == 0);
        waitedMs.forEach((broker, sum) -> greatestMs.merge(broker, sum.at(nowMs), Math::max));
    }

    long allFollowersMs(long nowMs) {
        return allFollowersMs.at(nowMs);
    }

    long lateMs(long nowMs) {
        return lateMs.at(nowMs);
    }
}
