package io.lograft.broker.cluster;

import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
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

    /** Called for the record that removes a topic, also if this broker has no replica of it. */
    void topicRemoved(TopicId topic);

    /** Called before an image is applied that has arrived as a whole, so that the reason for a removal is not known. */
    void imageReplaced(ClusterImage image);

    /**
     * Removes all local replicas except these, which are assigned to this broker. Called before the first replica is
     * configured.
     */
    void removeUnknown(Map<PartitionId, DirectoryId> known);
}
