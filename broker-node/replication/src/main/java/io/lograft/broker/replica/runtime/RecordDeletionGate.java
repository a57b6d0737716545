package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.Deletion;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Delays the deletion of a leader's records until remote storage is ready for it. For a tiered log, that is once the
 * metadata quorum has committed the new log start offset. Owned by: partition loop.
 */
final class RecordDeletionGate {
    private static final int DELETIONS_MAX = 1_000;

    private record WaitingDeletion(
            long beforeOffset, long deadlineMs, Consumer<ReplicaEffect.CompleteDeletion> callback) {}

    private final ReplicaContext partition;
    private final PartitionReplica replica;
    private final PendingProduceAndDeleteTracker requests;
    private final ReplicaRemoteStorage remote;
    private final List<WaitingDeletion> deletions = new ArrayList<>(0);

    /** It outlasts a request that times out, so that a repeated one reaches the end of the hold. */
    private final UploadWait deletionWait = new UploadWait();

    /** The greatest offset of {@link #advanceStart} in this leadership. */
    private long wantedStartOffset;

    /** The greatest offset of {@link #advanceStart} that waits for the end of a pause, or 0. */
    private long pausedStartOffset;

    RecordDeletionGate(
            ReplicaContext partition,
            PartitionReplica replica,
            PendingProduceAndDeleteTracker requests,
            ReplicaRemoteStorage remote) {
        this.partition = partition;
        this.replica = replica;
        this.requests = requests;
        this.remote = remote;
    }

    /** Forgets the start offsets that were asked for in another leadership, or by a mirror that has ended. */
    void configure(int leaderEpoch) {
        if (!remote.leads(leaderEpoch)) {
            wantedStartOffset = 0;
        }
        if (!remote.leads(leaderEpoch) || !remote.isMirrored()) {
            pausedStartOffset = 0;
        }
    }

    /** Retries the deletions that wait, and fails those that have timed out. */
    void tick(long nowMs) {
        if (pausedStartOffset > 0 && remote.cleanup().allows(Deletion.BY_AGE)) {
            advanceStart(pausedStartOffset);
            pausedStartOffset = 0;
        }
        if (!deletions.isEmpty()) {
            List<WaitingDeletion> waiting = List.copyOf(deletions);
            deletions.clear();
            waiting.forEach(deletion -> tryComplete(deletion, nowMs));
        }
    }

    /** Returns true if a deletion waits. A paused one does not count, because only new settings end a pause. */
    boolean isWaiting() {
        return !deletions.isEmpty();
    }

    /** Returns the greatest offset below which records wait to be deleted, or 0. */
    long wantedStartOffset() {
        return deletions.stream().mapToLong(WaitingDeletion::beforeOffset).reduce(wantedStartOffset, Math::max);
    }

    /**
     * Advances a leader's log start. For a tiered log the remote start moves first, because remote storage would
     * otherwise get a gap.
     */
    void advanceStart(long offset) {
        if (remote.isStopped() || !replica.isLeader()) {
            return;
        }
        if (!remote.cleanup().allows(Deletion.BY_AGE)) {
            pausedStartOffset = Math.max(pausedStartOffset, offset);
        } else if (remote.spec().isTiered(remote.cleanup())) {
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
        if (remote.isStopped()
                || remote.cleanup() == null
                || !(remote.spec().isTiered(remote.cleanup())
                        || remote.spec().restoreHold().holdMs() > 0)) {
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
        if (remote.spec().restoreHold().holdMs() == 0
                || beforeOffset <= remote.spec().endOffset()) {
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
        if (isDeleted && !remote.isStopped() && awaitsBackupStart(deletion.beforeOffset())) {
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
        long uploadedEnd = Math.max(remote.spec().endOffset(), firstOffset);
        long holdMs = remote.spec().restoreHold().holdMs();
        return remote.spec().isTiered(remote.cleanup())
                || (beforeOffset > uploadedEnd
                        && deletionWait.remainingMs(beforeOffset, uploadedEnd, holdMs, nowMs) > 0);
    }

    /** A restore point takes its start from the backup, so only that start lets the next point make a deletion final. */
    private boolean awaitsBackupStart(long beforeOffset) {
        return remote.spec().restoreHold().holdMs() > 0
                && remote.spec().isBackup()
                && remote.spec().span().hasRecords()
                && remote.spec().span().startOffset() < beforeOffset;
    }

    /** Passes the waiting deletions on to the stopped replica, which refuses them. */
    void stop() {
        deletions.forEach(deletion -> requests.delete(deletion.beforeOffset(), 0, deletion.callback()));
        deletions.clear();
    }
}
