package io.lograft.broker.cluster;

import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Map;

/**
 * Receives the replicas that the metadata assigns to this broker, and runs them in its log directories. Called on the
 * metadata loop; must not block.
 */
public interface ReplicaAssignmentListener {

    /** Starts or reconfigures a replica in its assigned log directory. Chooses a directory if none is assigned. */
    void configure(DesiredReplicaState spec, DirectoryId directory);

    /** Removes a replica that is no longer assigned to this broker. */
    void remove(PartitionId partition, TopicPartition name);

    /**
     * Removes all local replicas except these, which are assigned to this broker. Called before the first replica is
     * configured.
     */
    void removeUnknown(Map<PartitionId, DirectoryId> known);
}
