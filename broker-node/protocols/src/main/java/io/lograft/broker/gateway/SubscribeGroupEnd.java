package io.lograft.broker.gateway;

import io.lograft.model.TopicPartition;
import java.util.Map;

/**
 * Decides when a group member that reads until the end may leave the other partitions to the other members. It must not
 * end while one moves between members, or belongs to a dead member, such as its own former stream.
 *
 * <p>So it waits until the group has committed their ends. A live member may never do that, for example after a seek.
 * It is therefore also enough that the group has stayed stable for longer than a dead member can stay in it. Pure.
 */
final class SubscribeGroupEnd {
    /** The epoch of a group that is rebalancing. */
    static final int NOT_STABLE = -1;

    /** Longer than the default timeouts of a session and of a stream's heartbeats together. */
    private static final long STABLE_MS_MIN = 60_000;

    private final long stableMsMin;
    private int stableEpoch = NOT_STABLE;
    private long stableSinceMs;

    /** {@code sessionTimeoutMs} is that of the stream, or 0 for the default. */
    SubscribeGroupEnd(int sessionTimeoutMs) {
        this.stableMsMin = STABLE_MS_MIN + sessionTimeoutMs;
    }

    /** Takes the ends of the partitions that the member does not read, and the group's state. */
    boolean isReached(Map<TopicPartition, Long> ends, Map<TopicPartition, Long> committed, int epoch, long nowMs) {
        if (epoch != stableEpoch) {
            stableEpoch = epoch;
            stableSinceMs = nowMs;
        }
        boolean isCommitted =
                ends.entrySet().stream().allMatch(end -> committed.getOrDefault(end.getKey(), 0L) >= end.getValue());
        return epoch != NOT_STABLE && (isCommitted || nowMs - stableSinceMs >= stableMsMin);
    }
}
