package io.lograft.broker.replica;

import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Counts, for one moment, which brokers the slow commits of many partitions wait for. A broker holds up commits if most
 * of those that wait for it wait for it alone. So one unlucky partition among many busy ones accuses no broker.
 */
public final class SlowCommitTally {
    private final long slowMs;
    private final long nowMs;
    private final Map<BrokerId, Integer> blame = new TreeMap<>();
    private int blameOfAllFollowers;

    /** A commit is slow if it waits for {@code slowMs}. */
    public SlowCommitTally(long slowMs, long nowMs) {
        this.slowMs = slowMs;
        this.nowMs = nowMs;
    }

    void count(BrokerId replica, CommitWaitTimer timer) {
        int more = timer.blame(slowMs, nowMs);
        if (more != 0) {
            blame.merge(replica, more, Integer::sum);
        }
    }

    void countAllFollowers(CommitWaitTimer timer) {
        blameOfAllFollowers += timer.blame(slowMs, nowMs);
    }

    /** Returns the brokers that hold up commits, in a set that the caller may change. */
    public Set<BrokerId> slowBrokers() {
        return blame.keySet().stream()
                .filter(broker -> blame.get(broker) > 0)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns true if commits wait for all followers, but not for the leader's disk. */
    public boolean areAllFollowersSlow() {
        return blameOfAllFollowers > 0;
    }
}
