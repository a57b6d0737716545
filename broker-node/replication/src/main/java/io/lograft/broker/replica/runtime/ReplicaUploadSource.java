package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.log.retention.RestorePointNeeds;
import io.lograft.broker.replica.PartitionReplica;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The uploader's access to a leading replica. Any thread. */
public final class ReplicaUploadSource {
    private final ReplicaContext partition;
    private final PartitionReplica replica;
    private final RetentionEnforcer retention;
    private final ReplicaRemoteStorage remote;

    ReplicaUploadSource(
            ReplicaContext partition,
            PartitionReplica replica,
            RetentionEnforcer retention,
            ReplicaRemoteStorage remote) {
        this.partition = partition;
        this.replica = replica;
        this.retention = retention;
        this.remote = remote;
    }

    /** Returns a snapshot of the log, or empty unless the replica leads in this epoch. */
    public CompletableFuture<Optional<LogSnapshotForUpload>> describeLog(int leaderEpoch) {
        return CompletableFuture.supplyAsync(
                () -> !remote.isStopped() && remote.leads(leaderEpoch) ? Optional.of(localLog()) : Optional.empty(),
                partition.loop());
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
                Math.max(
                        remote.deletions().wantedStartOffset(),
                        remote.spec().isTiered(remote.cleanup()) ? 0 : retention.awaitedUploadEnd()),
                remote.cleanup(),
                remote.spec().config(),
                retention.isClockSound(),
                retention.hold.heldFrom(),
                log.appendTimes(),
                log.segmentMs(),
                remote.spec().restoreHold().holdMs(),
                retention.restorePoint());
    }

    /** Tells the leader of an epoch what the newest saved restore point needs, so that it can delete the rest. */
    public void restorePointSaved(int leaderEpoch, RestorePointNeeds needs) {
        retention.savedPoint = new RetentionEnforcer.SavedPoint(leaderEpoch, needs);
    }
}
