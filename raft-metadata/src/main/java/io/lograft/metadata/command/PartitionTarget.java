package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;

/**
 * The target replicas of one partition in a reassignment request.
 *
 * @param replicas in assignment order; empty to cancel the ongoing reassignment and return to the original replicas
 */
public record PartitionTarget(PartitionId partition, List<BrokerId> replicas) {
    public PartitionTarget {
        replicas = List.copyOf(replicas);
    }
}
