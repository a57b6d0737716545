package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.AppendResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.OffsetGaps;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a newly elected replica wait before it leads, until two conditions hold. First, the local log has caught up
 * with the records and transaction outcomes in remote storage. Second, after a restore or failover, the log has skipped
 * the offsets that lost records may have had ({@link OffsetGaps}).
 *
 * <p>Owned by: partition loop, except for the public methods, which any thread may call.
 */
public final class LeaderCatchUpGate {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCatchUpGate.class);

    /** How long a new leader waits for the uploaded producers before it leads without them. */
    private static final long PRODUCERS_WAIT_MS = 30_000;

    private final ReplicaContext partition;
    private final PartitionReplica replica;
    private final PartitionFlushScheduler flushes;
    private final ReplicaRemoteStorage remote;

    /** The configuration in which this replica is to lead, while it may not yet; else null. */
    private volatile PartitionLeaderAndIsr pendingLeadership;

    private long pendingSinceMs;

    /** The last leader epoch for which the outcomes of uploaded transactions were looked up, or given up. */
    private int outcomesEpoch = -1;

    LeaderCatchUpGate(
            ReplicaContext partition,
            PartitionReplica replica,
            PartitionFlushScheduler flushes,
            ReplicaRemoteStorage remote) {
        this.partition = partition;
        this.replica = replica;
        this.flushes = flushes;
        this.remote = remote;
    }

    /** Returns the configuration for the replica: one without a leader, if it is to lead and may not yet. */
    PartitionLeaderAndIsr admit(PartitionLeaderAndIsr wanted) {
        if (!wanted.isLeader() || remote.leads(wanted.leaderEpoch()) || isReadyFor(wanted.leaderEpoch())) {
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
                        remote.spec().span().endOffset());
            }
        }
        pendingLeadership = wanted;
        return wanted.withoutLeader();
    }

    private boolean isReadyFor(int leaderEpoch) {
        return hasUploadsFor(leaderEpoch) && !isGapDue();
    }

    private boolean isGapDue() {
        return !remote.isMirrored()
                && !lacksUploads()
                && partition.log().logEndOffset() < remote.gaps().floor();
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
        if (remote.spec().config().mode() == TopicTieredStorageConfig.Mode.DISCARD
                || !remote.spec().span().hasRecords()) {
            return List.of();
        }
        return partition.log().openTransactions().stream()
                .filter(open -> open.openOffset() >= remote.spec().span().startOffset()
                        && open.openOffset() < remote.spec().span().endOffset())
                .toList();
    }

    /**
     * Returns true if the local log lacks uploaded records. Those were committed, so this happens only after an unclean
     * election or a restore.
     */
    public boolean lacksUploads() {
        if (remote.spec().config().mode() == TopicTieredStorageConfig.Mode.DISCARD) {
            return false;
        }
        PartitionLog log = partition.log();
        long end = remote.spec().span().endOffset();
        int lastEpoch = remote.spec().span().epochAt(end - 1);
        return log.logEndOffset() < end
                || (lastEpoch >= 0 && log.logStartOffset() < end && log.epochAt(end - 1) != lastEpoch);
    }

    /** Skips a gap that is due, or stops waiting for remote storage that does not answer. */
    void tick(long nowMs) {
        boolean isOverdue = !remote.spec().isBackup() && nowMs - pendingSinceMs >= PRODUCERS_WAIT_MS;
        if (pendingLeadership != null && isGapDue()) {
            skipGap(pendingLeadership.leaderEpoch());
        } else if (pendingLeadership != null
                && (isOverdue || !remote.spec().span().hasRecords())) {
            leadWithoutStore(pendingLeadership.leaderEpoch());
        }
    }

    private void leadWithoutStore(int leaderEpoch) {
        boolean startsOver = lacksUploads();
        if (remote.spec().span().hasRecords()) {
            LOG.warn(
                    "{}: remote storage does not answer; {}",
                    partition.name(),
                    startsOver
                            ? "retries of old batches are not recognized"
                            : "the coordinators decide about the transactions that have lost their markers");
        }
        if (startsOver) {
            startOver(leaderEpoch, remote.spec().span().endOffset(), List.of());
        } else {
            end(leaderEpoch, List.of());
        }
    }

    boolean isWaiting() {
        return pendingLeadership != null;
    }

    void stop() {
        pendingLeadership = null;
    }

    // ---- the steps of catching up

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
            long last = Math.min(remote.gaps().floor(), first + Integer.MAX_VALUE) - 1;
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
        partition
                .log()
                .startOver(
                        offset, remote.spec().isBackup() ? remote.spec().span().endOffset() : 0, producers);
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
