package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReplicaEvent;
import java.util.OptionalLong;

/**
 * Advances the log start offset of a partition that this broker leads when {@link RetentionPolicy} finds expired
 * segments. Followers get the new offset from their leader, and {@link SegmentDeleter} deletes the files. Owned by:
 * partition loop.
 */
final class RetentionEnforcer {
    private final ReplicaContext partition;
    private final RetentionSchedule schedule;
    private CleanupConfig config;
    private RemoteLogConfigAndRange remote = RemoteLogConfigAndRange.NONE;
    private long nextCheckMs;

    /** Set by any thread. */
    volatile RetentionHold hold = RetentionHold.NONE;

    RetentionEnforcer(ReplicaContext partition, CleanupConfig config, RetentionSchedule schedule) {
        this.partition = partition;
        this.schedule = schedule;
        this.config = config;
        this.nextCheckMs = partition.loop().clock().nowMs() + schedule.intervalMs();
    }

    /** Changed settings, and a new upload, apply with the next tick. */
    void reconfigure(CleanupConfig newer, RemoteLogConfigAndRange uploaded) {
        if (!newer.equals(config) || !uploaded.equals(remote)) {
            config = newer;
            remote = uploaded;
            nextCheckMs = partition.loop().clock().nowMs();
        }
    }

    /** Returns true if the cleanup policy includes {@code delete}. */
    boolean deletes() {
        return config.deletes();
    }

    /** Returns false if the clock cannot be trusted, which suspends time-based deletion. */
    boolean isClockSound() {
        return schedule.isClockSound().getAsBoolean();
    }

    /** Applies the retention policy, once in each interval. */
    void tick(PartitionReplica replica, PartitionLog log) {
        long nowMs = partition.loop().clock().nowMs();
        if (replica.isLeader() && log.remote().startOffset() > log.logStartOffset()) {
            partition.on(new ReplicaEvent.RetentionDue(log.remote().startOffset()));
        }
        if (nowMs < nextCheckMs || !replica.isLeader()) {
            return;
        }
        nextCheckMs = nowMs + schedule.intervalMs();
        boolean isTiered = remote.isTiered(config);
        if (isTiered ? config.compacts() : !config.deletes()) {
            if (!isTiered) {
                hold.expiredBelow(0);
            }
            return;
        }
        OptionalLong wallMs =
                isClockSound() ? OptionalLong.of(partition.loop().clock().wallMs()) : OptionalLong.empty();
        // A tiered log drops only what the quorum knows to be uploaded. RemoteLog applies the whole retention.
        long start = isTiered
                ? RetentionPolicy.logStart(
                        log.retained(),
                        remote.config().localRetention(config),
                        Math.min(replica.highWatermark(), log.remote().endOffset()),
                        wallMs)
                : releasedStart(log, replica.highWatermark(), wallMs);
        if (start > log.logStartOffset()) {
            partition.on(new ReplicaEvent.RetentionDue(start));
        }
    }

    private long releasedStart(PartitionLog log, long highWatermark, OptionalLong wallMs) {
        long expired = RetentionPolicy.logStart(log.retained(), config.retention(), highWatermark, wallMs);
        hold.expiredBelow(expired);
        long heldFrom = hold.heldFrom();
        if (expired <= Math.max(heldFrom, log.logStartOffset())) {
            return expired;
        }
        nextCheckMs = partition.loop().clock().nowMs();
        return RetentionPolicy.logStart(log.retained(), config.retention(), heldFrom, wallMs);
    }
}
