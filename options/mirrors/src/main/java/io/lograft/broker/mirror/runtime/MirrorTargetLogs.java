package io.lograft.broker.mirror.runtime;

import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.model.PartitionId;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the logs of the mirrored partitions that this broker leads. Safe for use by several threads. */
public final class MirrorTargetLogs {
    private final LocalReplicaRegistry partitions;
    private final Supplier<FetchBatchSource> readSource;

    public MirrorTargetLogs(LocalReplicaRegistry partitions, Supplier<FetchBatchSource> readSource) {
        this.partitions = partitions;
        this.readSource = readSource;
    }

    /** Returns the partition's log, or empty until its replica here has become the leader. */
    Optional<MirrorLocalLog> find(PartitionId id) {
        return partitions
                .find(id)
                .map(replica -> new MirrorLocalLog(replica, replica.view()))
                .filter(log -> log.view().isLeader());
    }

    /** Returns the source of reads that may also reach remote storage. */
    FetchBatchSource readSource() {
        return readSource.get();
    }
}
