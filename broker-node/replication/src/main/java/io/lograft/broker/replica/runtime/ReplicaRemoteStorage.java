package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.validation.TopicReadOnlyReason;
import io.lograft.model.OffsetGaps;

/**
 * Keeps one local replica in step with what the metadata says about its remote storage. Three parts act on that state:
 * {@link LeaderCatchUpGate} delays leading, {@link RecordDeletionGate} delays deleting, and
 * {@link ReplicaUploadSource} serves the uploader.
 *
 * <p>Owned by: partition loop, except for the public methods, which any thread may call.
 */
public final class ReplicaRemoteStorage {
    private final ReplicaContext partition;
    private final PartitionReplica replica;
    private final LeaderCatchUpGate catchUp;
    private final RecordDeletionGate deletions;
    private final ReplicaUploadSource uploads;

    private volatile RemoteLogConfigAndRange spec = RemoteLogConfigAndRange.NONE;
    private volatile OffsetGaps gaps = OffsetGaps.NONE;

    /** Null until the first {@link #configure}. */
    private CleanupConfig cleanup;

    private boolean isStopped;

    /** A mirror copies its gaps, and may still lack the records before them. */
    private boolean isMirrored;

    ReplicaRemoteStorage(
            ReplicaContext partition,
            PartitionReplica replica,
            PendingProduceAndDeleteTracker requests,
            PartitionFlushScheduler flushes,
            RetentionEnforcer retention) {
        this.partition = partition;
        this.replica = replica;
        this.catchUp = new LeaderCatchUpGate(partition, replica, flushes, this);
        this.deletions = new RecordDeletionGate(partition, replica, requests, this);
        this.uploads = new ReplicaUploadSource(partition, replica, retention, this);
    }

    /** Returns the configuration for the replica: one without a leader, if it is to lead and may not yet. */
    PartitionLeaderAndIsr configure(DesiredReplicaState newer) {
        spec = newer.remote();
        gaps = newer.gaps();
        isMirrored =
                newer.produce().ban().filter(TopicReadOnlyReason::isMirrored).isPresent();
        cleanup = newer.log().cleanup();
        partition.log().remoteChanged(spec.readable());
        deletions.configure(newer.configuration().leaderEpoch());
        return catchUp.admit(newer.configuration());
    }

    /** Takes the steps that depend on the committed start or on time. */
    void tick() {
        long nowMs = partition.loop().clock().nowMs();
        catchUp.tick(nowMs);
        deletions.tick(nowMs);
    }

    /** Returns true while {@link #tick} may have something to do. */
    boolean isWaiting() {
        return catchUp.isWaiting() || deletions.isWaiting();
    }

    void stop() {
        isStopped = true;
        catchUp.stop();
        deletions.stop();
    }

    public LeaderCatchUpGate catchUp() {
        return catchUp;
    }

    public ReplicaUploadSource uploads() {
        return uploads;
    }

    RecordDeletionGate deletions() {
        return deletions;
    }

    public RemoteLogConfigAndRange spec() {
        return spec;
    }

    OffsetGaps gaps() {
        return gaps;
    }

    CleanupConfig cleanup() {
        return cleanup;
    }

    boolean isMirrored() {
        return isMirrored;
    }

    boolean isStopped() {
        return isStopped;
    }

    boolean leads(int leaderEpoch) {
        return replica.isLeader() && replica.configuration().orElseThrow().leaderEpoch() == leaderEpoch;
    }
}
