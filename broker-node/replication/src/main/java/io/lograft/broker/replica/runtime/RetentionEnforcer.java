package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.RestoreHoldConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.retention.RestorePointNeeds;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.Deletion;
import io.lograft.model.DeletionGate;
import io.lograft.model.DeletionHold;
import io.lograft.model.DeletionHold.Reason;
import java.util.List;
import java.util.OptionalLong;

/**
 * Advances the log start offset of a partition that this broker leads when {@link RetentionPolicy} finds expired
 * segments, or {@link OverdueRecordFinder} expired records within one. Followers get the new offset from their leader, and {@link SegmentDeleter} deletes the files. Owned by:
 * partition loop.
 *
 * <p>A check visits the retained segments, and reads no file itself.
 */
final class RetentionEnforcer {
    private final ReplicaContext partition;
    private final RetentionSchedule schedule;
    private final OverdueRecordFinder overdue;
    private CleanupConfig config;
    private RemoteLogConfigAndRange remote = RemoteLogConfigAndRange.NONE;
    private long nextCheckMs;
    private long nextSearchMs;
    private int leaderEpoch = -1;

    /** Used by any thread. */
    final MirrorRetentionHold hold;

    /** What a restore point needs, as the leader of one epoch was told. */
    record SavedPoint(int leaderEpoch, RestorePointNeeds needs) {}
    /** When nothing last kept retention from being applied, and what does since then. Read by any thread. */
    private volatile long unblockedMs;

    private volatile String blockedReason = "";

    /** Set by any thread. */
    volatile SavedPoint savedPoint = new SavedPoint(-1, RestorePointNeeds.ALL);

    /** The leader's holds as of the last tick. Read by any thread. */
    private volatile List<DeletionHold> holds = List.of();

    /** The partition's first offset at the last tick, and when it has last moved. */
    private long firstOffset = Long.MAX_VALUE;

    private long startMovedMs;

    private final UploadWait ageWait = new UploadWait();
    private final UploadWait sizeWait = new UploadWait();

    RetentionEnforcer(ReplicaContext partition, CleanupConfig config, RetentionSchedule schedule) {
        this.partition = partition;
        this.schedule = schedule;
        this.config = config;
        this.hold = new MirrorRetentionHold(partition.loop().clock()::nowMs);
        hold.configure(config.hold());
        this.overdue = new OverdueRecordFinder(
                partition, () -> nextCheckMs = partition.loop().clock().nowMs());
        this.nextCheckMs = partition.loop().clock().nowMs() + schedule.intervalMs();
        this.unblockedMs = partition.loop().clock().nowMs();
    }

    /** Changed settings, and a new upload, apply with the next tick. */
    void reconfigure(CleanupConfig newer, RemoteLogConfigAndRange uploaded, int newLeaderEpoch) {
        if (newLeaderEpoch != leaderEpoch || localRetentionMs(newer, uploaded) != localRetentionMs(config, remote)) {
            leaderEpoch = newLeaderEpoch;
            ageWait.reset();
            sizeWait.reset();
            overdue.reset();
            nextSearchMs = partition.loop().clock().nowMs();
        }
        if (!newer.equals(config) || !uploaded.equals(remote)) {
            config = newer;
            hold.configure(newer.hold());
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

    RestorePointNeeds restorePoint() {
        SavedPoint last = savedPoint;
        RestorePointNeeds needs = last.leaderEpoch() == leaderEpoch ? last.needs() : RestorePointNeeds.ALL;
        return remote.restoreHold().keepsUnread(partition.loop().clock().wallMs()) ? needs : needs.withoutUnread();
    }

    long awaitedUploadEnd() {
        return Math.max(ageWait.awaitedEnd(), sizeWait.awaitedEnd());
    }

    /** Applies the retention policy, once in each interval. */
    void tick(PartitionReplica replica, PartitionLog log) {
        long nowMs = partition.loop().clock().nowMs();
        if (localRetentionMs(config, remote) < 0) {
            blockedReason = "";
        } else {
            blockedReason = isClockSound() ? overdue.blockedReason() : "the broker cannot trust its clock";
        }
        if (blockedReason.isEmpty()) {
            unblockedMs = nowMs;
        }
        if (replica.isLeader() && log.remote().startOffset() > log.logStartOffset()) {
            partition.on(new ReplicaEvent.RetentionDue(log.remote().startOffset()));
        }
        boolean isSearchDue = nowMs >= nextSearchMs && isClockSound();
        if ((isSearchDue || nowMs >= nextCheckMs) && replica.isLeader()) {
            advanceLogStart(replica, log, nowMs);
        }
        if (isSearchDue) {
            nextSearchMs = nowMs + schedule.intervalMs();
            // The search waits for the deletion above, so that it does not read segments that expire whole.
            partition
                    .loop()
                    .runWithLog(() -> overdue.check(
                            localRetentionMs(config, remote),
                            replica.isLeader() ? deletableBelow(replica, log) : 0,
                            partition.loop().clock().wallMs()));
        }
        holds = replica.isLeader() ? presentHolds(log, nowMs) : List.of();
    }

    /** Returns for how long {@link #tick} has nothing to do. Holds and obstacles may end at any time, without an event. */
    long idleMs(PartitionReplica replica) {
        if (!holds.isEmpty()
                || !isClockSound()
                || !blockedReason.isEmpty()
                || !overdue.blockedReason().isEmpty()) {
            return 0;
        }
        long dueMs = replica.isLeader() ? Math.min(nextCheckMs, nextSearchMs) : nextSearchMs;
        return dueMs - partition.loop().clock().nowMs();
    }

    /** Returns the holds that do not wait for retention to become due. */
    private DeletionGate immediateHolds() {
        return config.gate()
                .with(
                        Reason.UNREAD,
                        restorePoint().unreadFrom(),
                        remote.restoreHold().unreadUntilMs());
    }

    /** Returns all holds, apart from those that begin behind the last record. */
    private List<DeletionHold> presentHolds(PartitionLog log, long nowMs) {
        long wallMs = partition.loop().clock().wallMs();
        startMovedMs = log.firstOffset() > firstOffset ? wallMs : startMovedMs;
        firstOffset = log.firstOffset();
        DeletionGate gate = immediateHolds()
                .with(Reason.MIRROR, hold.ownHeldFrom(), 0)
                .with(Reason.QUEUE, hold.awaitedFromNext(), 0);
        long uploadWaitMs = Math.max(ageWait.leftMs(nowMs), sizeWait.leftMs(nowMs));
        if (uploadWaitMs > 0) {
            gate = gate.with(Reason.UPLOAD, Math.max(remote.endOffset(), firstOffset), wallMs + uploadWaitMs);
        }
        long pointEndMs = startMovedMs + remote.restoreHold().holdMs();
        if (startMovedMs > 0 && wallMs < pointEndMs && restorePoint().startOffset() < firstOffset) {
            gate = gate.with(Reason.RESTORE_POINT, restorePoint().startOffset(), pointEndMs);
        }
        if (config.compacts() && log.peerCompaction().holdsTombstones()) {
            gate = gate.with(Reason.REPLICAS);
        }
        return gate.holds().isEmpty()
                ? List.of()
                : gate.holds().stream()
                        .filter(each -> each.fromOffset() < log.logEndOffset())
                        .toList();
    }

    /** Returns what delays the partition's deletions, if this replica leads. Any thread. */
    List<DeletionHold> holds() {
        return holds;
    }

    /**
     * Returns for how long retention has not been applied, where the time until {@code restEndMs} does not count. That is
     * at most about a second if all is well. Any thread.
     */
    ReplicaFileMaintenance.RetentionDelay delay(long restEndMs) {
        long delayMs = partition.loop().clock().nowMs() - Math.max(unblockedMs, restEndMs);
        return new ReplicaFileMaintenance.RetentionDelay(Math.max(0, delayMs), blockedReason);
    }

    /** Returns how long records stay on the brokers, or -1 if they do not expire there. */
    private static long localRetentionMs(CleanupConfig cleanup, RemoteLogConfigAndRange uploaded) {
        if (!cleanup.allows(Deletion.BY_AGE)) {
            return -1;
        }
        long wholeMs = cleanup.deletes() ? cleanup.retention().ms() : -1;
        if (!uploaded.isTiered(cleanup)) {
            return wholeMs;
        }
        long localMs = cleanup.compacts()
                ? -1
                : uploaded.config().localRetention(cleanup).ms();
        return localMs < 0 || wholeMs < 0 ? Math.max(localMs, wholeMs) : Math.min(localMs, wholeMs);
    }

    private long deletableBelow(PartitionReplica replica, PartitionLog log) {
        return remote.isTiered(config)
                ? Math.min(replica.highWatermark(), log.remote().endOffset())
                : replica.highWatermark();
    }

    private void advanceLogStart(PartitionReplica replica, PartitionLog log, long nowMs) {
        nextCheckMs = nowMs + schedule.intervalMs();
        boolean isTiered = remote.isTiered(config);
        boolean isAllHeld = !config.allows(Deletion.BY_AGE) && !config.allows(Deletion.BY_SIZE);
        if (isAllHeld || (isTiered ? config.compacts() : !config.deletes())) {
            if (!isTiered) {
                hold.expiredBelow(0);
            }
            return;
        }
        OptionalLong wallMs =
                isClockSound() ? OptionalLong.of(partition.loop().clock().wallMs()) : OptionalLong.empty();
        // A tiered log drops only what the quorum knows to be uploaded. RemoteLog applies the whole retention.
        long start = isTiered
                ? logStart(log, remote.config().localRetention(config), deletableBelow(replica, log), wallMs)
                : releasedStart(log, replica.highWatermark(), wallMs);
        if (start > log.logStartOffset()) {
            partition.on(new ReplicaEvent.RetentionDue(start));
        }
    }

    private long releasedStart(PartitionLog log, long highWatermark, OptionalLong wallMs) {
        // Retention by size protects the disk, so it waits only a little for uploads.
        long holdMs = remote.restoreHold().holdMs();
        DeletionGate gate = immediateHolds();
        long old = logStart(log, config.retention(), Math.min(highWatermark, gate.heldFrom(Deletion.BY_AGE)), wallMs);
        long surplus = RetentionPolicy.logStart(
                log.retained(),
                config.retention(),
                Math.min(highWatermark, gate.heldFrom(Deletion.BY_SIZE)),
                OptionalLong.empty());
        long expired = Math.max(
                onceUploaded(log, old, ageWait, holdMs),
                onceUploaded(log, surplus, sizeWait, Math.min(holdMs, RestoreHoldConfig.SIZE_WAIT_MS)));
        hold.expiredBelow(expired);
        long heldFrom = hold.heldFrom();
        if (expired <= Math.max(heldFrom, log.logStartOffset())) {
            return expired;
        }
        nextCheckMs = partition.loop().clock().nowMs();
        return logStart(log, config.retention(), heldFrom, wallMs);
    }

    /** Limits a compacted log's new start to the end of its backup, where a restore point can keep the records. */
    private long onceUploaded(PartitionLog log, long expired, UploadWait wait, long limitMs) {
        long uploadedEnd = Math.max(remote.endOffset(), log.logStartOffset());
        long nowMs = partition.loop().clock().nowMs();
        long remainingMs = wait.remainingMs(expired, uploadedEnd, limitMs, nowMs);
        if (remainingMs == 0) {
            return expired;
        }
        nextCheckMs = nowMs + Math.min(nextCheckMs - nowMs, remainingMs);
        return uploadedEnd;
    }

    private long logStart(PartitionLog log, RetentionConfig retention, long endOffset, OptionalLong wallMs) {
        return Math.max(
                RetentionPolicy.logStart(log.retained(), retention, endOffset, wallMs),
                Math.min(overdue.expiredBelow(), endOffset));
    }
}
