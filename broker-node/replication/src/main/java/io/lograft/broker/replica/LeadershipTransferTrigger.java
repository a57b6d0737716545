package io.lograft.broker.replica;

import io.lograft.model.FlushMode;
import java.util.List;

/**
 * Decides when a partition leader requests to be replaced: its disk is full, its flush is stalled, or the ISR stays
 * too small although enough replicas are live. A draining broker requests that for all its partitions at once.
 *
 * <p>Requests repeat with a growing backoff that is kept across leader epochs, so two equally impaired replicas swap
 * the leadership less and less often. The backoff resets once the replica has led without problems for as long as the
 * last backoff. Owned by: partition loop.
 */
final class LeadershipTransferTrigger {
    private static final int BACKOFF_FACTOR = 2;
    private static final long BACKOFF_MAX_MS = 60_000;
    private static final long NONE = -1;

    private final ReadOnlyReplicaLog log;
    private final ReplicaSettings settings;
    private long flushedSeen;
    private long flushStalledSinceMs;
    private long isrSmallSinceMs;
    private boolean isrSmall;
    private boolean draining;
    /** The log end at which the disk was found full; {@link #NONE} while appends succeed. */
    private long diskFullAt = NONE;

    private long notBeforeMs = Long.MIN_VALUE;
    private long backoffMs;

    LeadershipTransferTrigger(ReadOnlyReplicaLog log, ReplicaSettings settings) {
        this.log = log;
        this.settings = settings;
        this.backoffMs = settings.lagTimeMaxMs();
    }

    /** Clears the observed problems at the start of a leader epoch. */
    void begin(long nowMs) {
        flushedSeen = log.flushedOffset();
        flushStalledSinceMs = nowMs;
        isrSmall = false;
        diskFullAt = NONE;
    }

    void configure(PartitionLeaderAndIsr configuration, long nowMs) {
        boolean small = configuration.isrSize() < configuration.minimum() && isMinimumLive(configuration);
        if (small && !isrSmall) {
            isrSmallSinceMs = nowMs;
        }
        isrSmall = small;
    }

    /** Returns true if enough replicas are live for the minimum ISR. Otherwise another leader could do no better. */
    private static boolean isMinimumLive(PartitionLeaderAndIsr configuration) {
        int live = 0;
        for (PartitionLeaderAndIsr.Member member : configuration.replicas()) {
            live += member.admissible() || member.id().equals(configuration.self()) ? 1 : 0;
        }
        return live >= configuration.minimum();
    }

    void drain() {
        draining = true;
    }

    /** Returns true if the leadership may move at any moment: the broker drains, or a transfer was due lately. */
    boolean isTransferExpected(long nowMs) {
        return draining || nowMs < notBeforeMs;
    }

    /** Restarts the flush stall timer before an append to a fully flushed log. */
    void leaderAppends(long nowMs) {
        if (log.flushedOffset() == log.logEndOffset()) {
            flushStalledSinceMs = nowMs;
        }
    }

    /** An append was refused by the disk; another replica may have room. */
    void diskFull() {
        diskFullAt = log.logEndOffset();
    }

    void check(PartitionLeaderAndIsr configuration, long nowMs, List<ReplicaEffect> effects) {
        long flushed = log.flushedOffset();
        if (flushed > flushedSeen) {
            flushedSeen = flushed;
            flushStalledSinceMs = nowMs;
        }
        if (log.logEndOffset() > diskFullAt) {
            diskFullAt = NONE;
        }
        if (nowMs < dueMs(configuration)) {
            return;
        }
        if (notBeforeMs != Long.MIN_VALUE && nowMs - notBeforeMs > backoffMs) {
            backoffMs = settings.lagTimeMaxMs();
        }
        notBeforeMs = nowMs + backoffMs;
        backoffMs = Math.min(backoffMs * BACKOFF_FACTOR, BACKOFF_MAX_MS);
        if (hasSuccessor(configuration)) {
            effects.add(new ReplicaEffect.RequestLeadershipTransfer(configuration.leaderEpoch(), reason(flushed)));
        }
    }

    /** Returns when the next check is due, or Long.MAX_VALUE if there is no problem. */
    long dueMs(PartitionLeaderAndIsr configuration) {
        long due = diskFullAt != NONE ? Long.MIN_VALUE : Long.MAX_VALUE;
        if (isrSmall) {
            due = Math.min(due, isrSmallSinceMs + settings.lagTimeMaxMs());
        }
        if (isFlushWaitedFor(configuration)) {
            due = Math.min(due, flushStalledSinceMs + settings.lagTimeMaxMs());
        }
        return due == Long.MAX_VALUE ? due : Math.max(due, notBeforeMs);
    }

    private boolean isFlushWaitedFor(PartitionLeaderAndIsr configuration) {
        return configuration.flushMode() == FlushMode.COMMIT && log.flushedOffset() < log.logEndOffset();
    }

    private String reason(long flushed) {
        if (diskFullAt != NONE) {
            return "the disk is full, nothing can be appended at " + diskFullAt;
        }
        return isrSmall
                ? "the ISR stays below the minimum"
                : "the flushed offset is stuck at " + flushed + " below the log end " + log.logEndOffset();
    }

    private static boolean hasSuccessor(PartitionLeaderAndIsr configuration) {
        for (PartitionLeaderAndIsr.Member member : configuration.replicas()) {
            boolean knowsAll = member.inSync() || member.eligible();
            if (knowsAll && member.admissible() && !member.id().equals(configuration.self())) {
                return true;
            }
        }
        return false;
    }
}
