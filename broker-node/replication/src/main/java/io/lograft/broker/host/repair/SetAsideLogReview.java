package io.lograft.broker.host.repair;

import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;

/**
 * Decides when one log that was set aside is deleted. That needs all of the following, under unchanged metadata:
 *
 * <ul>
 *   <li>The partition has a leader, which is not doubtful.
 *   <li>Every in-sync replica has listed its damaged ranges, and the log has no intact batch in any of them.
 *   <li>If this broker is refilling the log's replica, that is in sync or cannot continue without the log's disk space.
 * </ul>
 */
public final class SetAsideLogReview {
    private static final Backoff RETRIES = new Backoff(100, 10_000);

    /** Whether the log waits for this broker's own replica. */
    public enum Refill {
        AWAITED,
        NOT_AWAITED
    }

    /** What the damaged ranges of the in-sync replicas mean for the log. */
    public enum Finding {
        NOT_NEEDED,
        NEEDED,
        /** A replica has not answered, or the log could not be read. */
        UNKNOWN
    }

    private final BrokerId self;

    /** The metadata of the last check; null before the first. */
    private PartitionImage checked;

    private boolean isChecking;
    private long backoffMs;
    private long retryAtMs;

    public SetAsideLogReview(BrokerId self) {
        this.self = self;
    }

    /** Begins a check if one is due, and returns the replicas to ask. Otherwise returns none. */
    public List<BrokerId> beginCheck(PartitionImage partition, Refill refill, long nowMs) {
        boolean awaitsRefill = refill == Refill.AWAITED
                && partition.isReplica(self)
                && !partition.isr().contains(self);
        boolean isUnchanged = partition.equals(checked);
        boolean isLed = partition.hasLeader() && !partition.isDoubtful(new BrokerId(partition.leader()));
        if (isChecking || awaitsRefill || !isLed || (isUnchanged && nowMs < retryAtMs)) {
            return List.of();
        }
        backoffMs = RETRIES.afterMs(isUnchanged ? backoffMs : 0);
        checked = partition;
        isChecking = true;
        return partition.isr();
    }

    /** Ends the check, and returns true if the log is to be deleted. */
    public boolean endCheck(Finding finding, Optional<PartitionImage> partition, long nowMs) {
        isChecking = false;
        retryAtMs = nowMs + backoffMs;
        return finding == Finding.NOT_NEEDED && partition.equals(Optional.of(checked));
    }
}
