package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.AppendResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.log.retention.RestorePointNeeds;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.validation.TopicReadOnlyReason;
import io.lograft.model.Deletion;
import io.lograft.model.ErrorCode;
import io.lograft.model.OffsetGaps;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates one local replica with remote storage. It gives the uploader snapshots of the log's state, and delays
 * DeleteRecords requests until the metadata quorum has committed the new log start offset.
 *
 * <p>It also makes a newly elected replica wait before it leads, until two conditions hold. First, the local log has
 * caught up with the records and transaction outcomes in remote storage. Second, after a restore or failover, the log
 * has skipped the offsets that lost records may have had ({@link OffsetGaps}).
 *
 * <p>Owned by: partition loop, except for the public methods, which any thread may call.
 */
public final class ReplicaRemoteStorage {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRemoteStorage.class);

    /** How long a new leader waits for the uploaded producers before it leads without them. */
    static final long PRODUCERS_WAIT_MS = 30_000;

    private static final int DELETIONS_MAX = 1_000;

    private record WaitingDeletion(
            long beforeOffset, long deadlineMs, Consumer<ReplicaEffect.CompleteDeletion> callback) {}

    private final ReplicaContext partition;
    private final PartitionReplica replica;
    private final PendingProduceAndDeleteTracker requests;
    private final PartitionFlushScheduler flushes;
    private final RetentionEnforcer retention;
    private final List<WaitingDeletion> deletions = new ArrayList<>(0);

    /** It outlasts a request that times out, so that a repeated one reaches the end of the hold. */
    private final UploadWait deletionWait = new UploadWait();

    private volatile RemoteLogConfigAndRange spec = RemoteLogConfigAndRange.NONE;
    private volatile OffsetGaps gaps = OffsetGaps.NONE;
    private CleanupConfig cleanup;
    private boolean isStopped;

    /** A mirror copies its gaps, and may still lack the records before them. */
    private boolean isMirrored;

    /** The configuration in which this replica is to lead, while it may not yet; else null. */
    private volatile PartitionLeaderAndIsr pendingLeadership;

    private long pendingSinceMs;

    /** The last leader epoch for which the outcomes of uploaded transactions were looked up, or given up. */
    private int outcomesEpoch = -1;

    /** The greatest offset of {@link #advanceStart} in this leadership. */
    private long wantedStartOffset;

    /** The greatest offset of {@link #advanceStart} that waits for the end of a pause, or 0. */
    private long pausedStartOffset;

    ReplicaRemoteStorage(
            ReplicaContext partition,
            PartitionReplica replica,
            PendingProduceAndDeleteTracker requests,
            PartitionFlushScheduler flushes,
            RetentionEnforcer retention) {
        this.retention = retention;
        this.partition = partition;
        this.replica = replica;
        this.requests = requests;
        this.flushes = flushes;
    }

    /** Returns the configuration for the replica: one without a leader, if it is to lead and may not yet. */
    PartitionLeaderAndIsr configure(DesiredReplicaState newer) {
        spec = newer.remote();
        gaps = newer.gaps();
        isMirrored =
                newer.produce().ban().filter(TopicReadOnlyReason::isMirrored).isPresent();
        cleanup = newer.log().cleanup();
        partition.log().remoteChanged(spec.readable());
        PartitionLeaderAndIsr wanted = newer.configuration();
        if (!leads(wanted.leaderEpoch())) {
            wantedStartOffset = 0;
        }
        if (!leads(wanted.leaderEpoch()) || !isMirrored) {
            pausedStartOffset = 0;
        }
        if (!wanted.isLeader() || leads(wanted.leaderEpoch()) || isReadyFor(wanted.leaderEpoch())) {
            pendingLeadership = null;
            return wanted;
        }
        if (!awaits(wanted.leaderEpoch())) {
            pendingSinceMs = partition.loop().clock().nowMs();
            if (!hasUploadsFor(wanted.leaderEpoch())) {
                LOG.warn(
                        "{}: the log lacks {} that remote storage has up to offset {}; it catches up before it leads",
                        partition.name(),
                        lacksUploads() ? "records" : "outcomes of transactions",
                        spec.span().endOffset());
            }
        }
        pendingLeadership = wanted;
        return wanted.withoutLeader();
    }

    private boolean leads(int leaderEpoch) {
        return replica.isLeader() && replica.configuration().orElseThrow().leaderEpoch() == leaderEpoch;
    }

    private boolean isReadyFor(int leaderEpoch) {
        return hasUploadsFor(leaderEpoch) && !isGapDue();
    }

    private boolean isGapDue() {
        return !isMirrored && !lacksUploads() && partition.log().logEndOffset() < gaps.floor();
    }

    private boolean hasUploadsFor(int leaderEpoch) {
        return !lacksUploads()
                && (outcomesEpoch == leaderEpoch || openBelowRemoteEnd().isEmpty());
    }

    /**
     * Returns the open transactions in the uploaded range. Uploads end at the last stable offset, so these have ended
     * and this log has lost their markers.
     */
    private List<PartitionProducerStatus> openBelowRemoteEnd() {
        if (spec.config().mode() == TopicTieredStorageConfig.Mode.DISCARD
                || !spec.span().hasRecords()) {
            return List.of();
        }
        return partition.log().openTransactions().stream()
                .filter(open -> open.openOffset() >= spec.span().startOffset()
                        && open.openOffset() < spec.span().endOffset())
                .toList();
    }

    /**
     * Returns true if the local log lacks uploaded records. Those were committed, so this happens only after an unclean
     * election or a restore.
     */
    public boolean lacksUploads() {
        if (spec.config().mode() == TopicTieredStorageConfig.Mode.DISCARD) {
            return false;
        }
        PartitionLog log = partition.log();
        long end = spec.span().endOffset();
        int lastEpoch = spec.span().epochAt(end - 1);
        return log.logEndOffset() < end
                || (lastEpoch >= 0 && log.logStartOffset() < end && log.epochAt(end - 1) != lastEpoch);
    }

    /** Takes the steps that depend on the committed start or on time. */
    void tick() {
        long nowMs = partition.loop().clock().nowMs();
        boolean isOverdue = !spec.isBackup() && nowMs - pendingSinceMs >= PRODUCERS_WAIT_MS;
        if (pendingLeadership != null && isGapDue()) {
            skipGap(pendingLeadership.leaderEpoch());
        } else if (pendingLeadership != null && (isOverdue || !spec.span().hasRecords())) {
            leadWithoutStore(pendingLeadership.leaderEpoch());
        }
        if (pausedStartOffset > 0 && cleanup.allows(Deletion.BY_AGE)) {
            advanceStart(pausedStartOffset);
            pausedStartOffset = 0;
        }
        if (!deletions.isEmpty()) {
            List<WaitingDeletion> waiting = List.copyOf(deletions);
            deletions.clear();
            waiting.forEach(deletion -> tryComplete(deletion, nowMs));
        }
    }

    private void leadWithoutStore(int leaderEpoch) {
        boolean startsOver = lacksUploads();
        if (spec.span().hasRecords()) {
            LOG.warn(
                    "{}: remote storage does not answer; {}",
                    partition.name(),
                    startsOver
                            ? "retries of old batches are not recognized"
                            : "the coordinators decide about the transactions that have lost their markers");
        }
        if (startsOver) {
            startOver(leaderEpoch, spec.span().endOffset(), List.of());
        } else {
            end(leaderEpoch, List.of());
        }
    }

    // ---- deletions of records

    /**
     * Advances a leader's log start. For a tiered log the remote start moves first, because remote storage would
     * otherwise get a gap.
     */
    void advanceStart(long offset) {
        if (isStopped || !replica.isLeader()) {
            return;
        }
        if (!cleanup.allows(Deletion.BY_AGE)) {
            pausedStartOffset = Math.max(pausedStartOffset, offset);
        } else if (spec.isTiered(cleanup)) {
            wantedStartOffset = Math.max(wantedStartOffset, Math.min(offset, replica.highWatermark()));
        } else {
            partition.on(new ReplicaEvent.RetentionDue(offset));
        }
    }

    /**
     * Deletes the partition's records below an offset, whether or not the partition is tiered. See
     * {@link ReplicaRuntime#deleteRecords}.
     */
    void delete(long beforeOffset, long timeoutMs, Consumer<ReplicaEffect.CompleteDeletion> callback) {
        if (isStopped
                || cleanup == null
                || !(spec.isTiered(cleanup) || spec.restoreHold().holdMs() > 0)) {
            requests.delete(beforeOffset, timeoutMs, callback);
            return;
        }
        long nowMs = partition.loop().clock().nowMs();
        switch (replica.checkEndOffset(-1)) {
            case FetchDecision.Refused refused ->
                callback.accept(PendingProduceAndDeleteTracker.refusedDeletion(refused.code(), refused.message()));
            case FetchDecision.Committed bounds -> {
                boolean isAll = beforeOffset == ReplicaEvent.DeletionRequested.UP_TO_HIGH_WATERMARK;
                if (beforeOffset > bounds.highWatermark()) {
                    // The replica refuses it.
                    requests.delete(beforeOffset, timeoutMs, callback);
                } else if (deletions.size() >= DELETIONS_MAX) {
                    callback.accept(PendingProduceAndDeleteTracker.refusedDeletion(
                            ErrorCode.BUSY, DELETIONS_MAX + " deletions are already waiting for remote storage"));
                } else {
                    tryComplete(
                            new WaitingDeletion(
                                    isAll ? bounds.highWatermark() : beforeOffset, nowMs + timeoutMs, callback),
                            nowMs);
                }
            }
        }
    }

    private void tryComplete(WaitingDeletion deletion, long nowMs) {
        if (!replica.isLeader() || !awaitsStore(deletion.beforeOffset(), nowMs)) {
            requests.delete(
                    deletion.beforeOffset(),
                    Math.max(0, deletion.deadlineMs() - nowMs),
                    done -> deletedLocally(deletion, done));
        } else if (nowMs >= deletion.deadlineMs()) {
            deletion.callback()
                    .accept(PendingProduceAndDeleteTracker.refusedDeletion(
                            ErrorCode.REMOTE_STORAGE_UNAVAILABLE, whyUnfinished(deletion.beforeOffset())));
        } else {
            deletions.add(deletion);
        }
    }

    /** Uploads end where the oldest open transaction begins, so the store is not always the cause. */
    private String whyUnfinished(long beforeOffset) {
        String late = "the start " + beforeOffset + " was not recorded in remote storage in time";
        if (spec.restoreHold().holdMs() == 0 || beforeOffset <= spec.endOffset()) {
            return late;
        }
        String rule = "the records before it are uploaded first, unless remote.restore.hold.ms is 0";
        return partition.log().openTransactions().stream()
                .filter(open -> open.openOffset() < beforeOffset)
                .min(Comparator.comparingLong(PartitionProducerStatus::openOffset))
                .map(open -> "the start " + beforeOffset + " waits for the open transaction of producer "
                        + open.producerId() + " at offset " + open.openOffset()
                        + ", which \"lograft transaction list\" shows; " + rule)
                .orElse(late + "; " + rule);
    }

    private void deletedLocally(WaitingDeletion deletion, ReplicaEffect.CompleteDeletion done) {
        boolean isDeleted = done.code() == ErrorCode.NONE;
        if (isDeleted && !isStopped && awaitsBackupStart(deletion.beforeOffset())) {
            deletions.add(deletion);
        } else {
            deletion.callback()
                    .accept(new ReplicaEffect.CompleteDeletion(
                            done.requestId(),
                            done.code(),
                            done.message(),
                            isDeleted ? partition.log().firstOffset() : -1));
        }
    }

    /**
     * A tiered log waits for its new start. A compacted log waits until a restore point can keep the records, and after
     * its own deletion for the start of its backup.
     */
    private boolean awaitsStore(long beforeOffset, long nowMs) {
        long firstOffset = partition.log().firstOffset();
        if (beforeOffset <= firstOffset) {
            return awaitsBackupStart(beforeOffset);
        }
        long uploadedEnd = Math.max(spec.endOffset(), firstOffset);
        long holdMs = spec.restoreHold().holdMs();
        return spec.isTiered(cleanup)
                || (beforeOffset > uploadedEnd
                        && deletionWait.remainingMs(beforeOffset, uploadedEnd, holdMs, nowMs) > 0);
    }

    /** A restore point takes its start from the backup, so only that start lets the next point make a deletion final. */
    private boolean awaitsBackupStart(long beforeOffset) {
        return spec.restoreHold().holdMs() > 0
                && spec.isBackup()
                && spec.span().hasRecords()
                && spec.span().startOffset() < beforeOffset;
    }

    void stop() {
        isStopped = true;
        pendingLeadership = null;
        deletions.forEach(deletion -> requests.delete(deletion.beforeOffset(), 0, deletion.callback()));
        deletions.clear();
    }

    public RemoteLogConfigAndRange spec() {
        return spec;
    }

    OffsetGaps gaps() {
        return gaps;
    }

    // ---- for the uploader

    /** Returns a snapshot of the log, or empty unless the replica leads in this epoch. */
    public CompletableFuture<Optional<LogSnapshotForUpload>> describeLog(int leaderEpoch) {
        return CompletableFuture.supplyAsync(
                () -> !isStopped && leads(leaderEpoch) ? Optional.of(localLog()) : Optional.empty(), partition.loop());
    }

    private LogSnapshotForUpload localLog() {
        PartitionLog log = partition.log();
        return new LogSnapshotForUpload(
                log.logStartOffset(),
                log.lastStableOffset(replica.highWatermark()),
                replica.highWatermark(),
                log.retained(),
                log.compactionCheckpoint(),
                log.compactionReach(),
                deletions.stream()
                        .mapToLong(WaitingDeletion::beforeOffset)
                        .reduce(
                                Math.max(wantedStartOffset, spec.isTiered(cleanup) ? 0 : retention.awaitedUploadEnd()),
                                Math::max),
                cleanup,
                spec.config(),
                retention.isClockSound(),
                retention.hold.heldFrom(),
                log.appendTimes(),
                log.segmentMs(),
                spec.restoreHold().holdMs(),
                retention.restorePoint());
    }

    /** Tells the leader of an epoch what the newest saved restore point needs, so that it can delete the rest. */
    public void restorePointSaved(int leaderEpoch, RestorePointNeeds needs) {
        retention.savedPoint = new RetentionEnforcer.SavedPoint(leaderEpoch, needs);
    }

    public long localStartOffset() {
        return partition.log().logStartOffset();
    }

    /**
     * Returns whether the replica is waiting for {@link #startAt} or {@link #endTransactions} before it can lead in
     * this epoch.
     */
    public boolean awaits(int leaderEpoch) {
        PartitionLeaderAndIsr waiting = pendingLeadership;
        return waiting != null && waiting.leaderEpoch() == leaderEpoch;
    }

    /**
     * Empties the log of a replica that waits to lead, and restarts it at an offset. The replica leads once its log
     * reaches the remote end and has no open transaction below it. The result is false if it is not waiting in this
     * epoch, or its disk is full or has failed.
     */
    public CompletableFuture<Boolean> startAt(int leaderEpoch, long offset, List<ProducerStates.Entry> producers) {
        return fromLoop(() -> startOver(leaderEpoch, offset, producers));
    }

    /** Appends batches of a backup after {@link #startAt}. The result is false if they could not be appended. */
    public CompletableFuture<Boolean> refill(int leaderEpoch, ByteBuffer batches) {
        return fromLoop(() -> change(leaderEpoch, () -> append(batches), this::flush));
    }

    /** Gives an emptied log the state of the backup that refills it. The result is that of {@link #startAt}. */
    public CompletableFuture<Boolean> inherit(int leaderEpoch, SourceLogState backup) {
        return fromLoop(() -> change(
                leaderEpoch,
                () -> {
                    partition.log().inherit(backup);
                    return true;
                },
                () -> {}));
    }

    /** The transactions whose outcomes a replica waits for, once its log reaches the remote end. */
    public CompletableFuture<List<PartitionProducerStatus>> unendedTransactions(int leaderEpoch) {
        return CompletableFuture.supplyAsync(
                () -> awaits(leaderEpoch) ? openBelowRemoteEnd() : List.of(), partition.loop());
    }

    /**
     * Appends the markers found in remote storage for {@link #unendedTransactions}, and lets the replica lead. The
     * result is as for {@link #startAt}.
     */
    public CompletableFuture<Boolean> endTransactions(int leaderEpoch, List<TransactionMarker> markers) {
        return fromLoop(() -> end(leaderEpoch, markers));
    }

    private CompletableFuture<Boolean> fromLoop(Supplier<CompletableFuture<Boolean>> change) {
        return CompletableFuture.supplyAsync(change, partition.loop()).thenCompose(changed -> changed);
    }

    private CompletableFuture<Boolean> end(int leaderEpoch, List<TransactionMarker> markers) {
        return change(leaderEpoch, () -> appendGap(leaderEpoch) && appendMarkers(leaderEpoch, markers), this::flush);
    }

    /** Fills the offset gap with empty batches. After a failure, the next tick retries. */
    private void skipGap(int leaderEpoch) {
        var unused = change(leaderEpoch, () -> appendGap(leaderEpoch), this::flush);
    }

    private boolean appendGap(int leaderEpoch) throws IOException {
        PartitionLog log = partition.log();
        while (isGapDue()) {
            long first = log.logEndOffset();
            long last = Math.min(gaps.floor(), first + Integer.MAX_VALUE) - 1;
            ByteBuffer filler = BatchRewriter.filler(first, last, leaderEpoch);
            log.appendWithItsTimes(
                    filler,
                    BatchHeader.read(filler, 0),
                    leaderEpoch,
                    partition.loop().clock().wallMs());
            LOG.info(
                    "{}: skipping the offsets {} to {}, which lost records may have had",
                    partition.name(),
                    first,
                    last);
        }
        return true;
    }

    private boolean appendMarkers(int leaderEpoch, List<TransactionMarker> markers) throws IOException {
        long wallMs = partition.loop().clock().wallMs();
        for (TransactionMarker marker : markers) {
            partition.log().appendAsLeader(marker.toBatch(wallMs), leaderEpoch, wallMs);
            LOG.info(
                    "{}: the transaction of producer {} is ended with {}, as in remote storage",
                    partition.name(),
                    marker.producerId(),
                    marker.outcome());
        }
        outcomesEpoch = leaderEpoch;
        return true;
    }

    private CompletableFuture<Boolean> startOver(int leaderEpoch, long offset, List<ProducerStates.Entry> producers) {
        return change(
                leaderEpoch, () -> emptyLog(offset, producers), () -> partition.on(new ReplicaEvent.LogReplaced()));
    }

    private boolean emptyLog(long offset, List<ProducerStates.Entry> producers) throws IOException {
        // A backup may lack tombstones, so a follower with older records has to start over too.
        partition.log().startOver(offset, spec.isBackup() ? spec.span().endOffset() : 0, producers);
        LOG.info("{}: the log starts over at {}", partition.name(), offset);
        partition.loopContext().logStartMoved(partition.id());
        return true;
    }

    private boolean append(ByteBuffer batches) throws IOException {
        if (!partition.dependencies().diskBudget().take(batches.remaining())) {
            throw new DiskFullException("the disk is full, except for the broker's reserve", null);
        }
        AppendResult result = partition
                .log()
                .appendAsFollower(batches, partition.loop().clock().wallMs());
        if (result instanceof AppendResult.Refused refused) {
            LOG.error("{}: the backup does not continue the log: {}", partition.name(), refused.message());
            return false;
        }
        return true;
    }

    private void flush() {
        flushes.requestFlush();
        flushes.startIfNeeded();
    }

    /** Changes the log of a waiting replica on a thread of its disk. {@code then} follows a success, on the loop. */
    private CompletableFuture<Boolean> change(int leaderEpoch, ReplicaContext.DiskWork<Boolean> change, Runnable then) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        partition.onDisk(
                () -> awaits(leaderEpoch) && replica.failure().isEmpty() && change.run(),
                isChanged -> {
                    if (isChanged) {
                        then.run();
                        leadIfReady(leaderEpoch);
                    }
                    result.complete(isChanged);
                },
                failed -> {
                    changeFailed(failed);
                    result.complete(false);
                });
        return result;
    }

    private void changeFailed(IOException failed) {
        if (failed instanceof DiskFullException) {
            LOG.warn("{}: no disk space to continue from remote storage: {}", partition.name(), failed.getMessage());
        } else {
            partition.storageFailed(failed);
        }
    }

    private void leadIfReady(int leaderEpoch) {
        if (isReadyFor(leaderEpoch)) {
            PartitionLeaderAndIsr released = pendingLeadership;
            pendingLeadership = null;
            partition.on(new ReplicaEvent.MetadataChanged(released));
        } else if (isGapDue()) {
            skipGap(leaderEpoch);
        }
    }
}
