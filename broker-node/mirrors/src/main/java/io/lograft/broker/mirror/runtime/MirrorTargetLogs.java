package io.lograft.broker.mirror.runtime;

import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.service.read.ReadSource;
import io.lograft.model.PartitionId;
import java.util.Optional;

/** Finds the logs of the mirrored partitions that this broker leads. Safe for use by several threads. */
public final class MirrorTargetLogs {
    private final PartitionRegistry partitions;
    private final ReadSource readSource;

    public MirrorTargetLogs(PartitionRegistry partitions, ReadSource readSource) {
        this.partitions = partitions;
        this.readSource = readSource;
    }

    /** Returns the partition's log, or empty until its replica here has become the leader. */
    Optional<OwnLog> find(PartitionId id) {
        return partitions
                .find(id)
                .map(replica -> new OwnLog(replica, replica.view()))
                .filter(log -> log.view().isLeader());
    }

    /** Returns the source of reads that may also reach remote storage. */
    ReadSource readSource() {
        return readSource;
    }
}
