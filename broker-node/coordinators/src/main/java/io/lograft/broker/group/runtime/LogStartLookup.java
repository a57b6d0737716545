package io.lograft.broker.group.runtime;

import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asks a leader where its logs start. Thread-safe. */
public interface LogStartLookup {
    /** Returns the log start of each of the partitions, or fails in limited time. */
    CompletableFuture<Map<PartitionId, Long>> at(BrokerId leader, List<PartitionId> partitions);
}
