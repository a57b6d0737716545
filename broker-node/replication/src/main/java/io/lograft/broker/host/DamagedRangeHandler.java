package io.lograft.broker.host;

import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Repairs damaged ranges of running replicas. Any thread. */
public interface DamagedRangeHandler {
    /** Takes a failed read. Returns false if it concerns the replica as a whole. */
    default boolean readFailed(DirectoryId directory, PartitionId id, IOException failure) {
        return false;
    }

    /** Takes the regular report of a replica that has known damage. */
    default void stillDamaged(DirectoryId directory, PartitionId id) {}

    /** Asks a partition's other replicas to compact up to this offset, and tells the local one how far they are. */
    default void requestCompaction(PartitionId id, long offset) {}

    /** Yields true if a log that is set aside has an intact batch in a damaged range of one of these replicas. */
    default CompletableFuture<Boolean> isNeeded(DirectoryId directory, SetAsideLogs.Log log, List<BrokerId> inSync) {
        return CompletableFuture.completedFuture(true);
    }
}
