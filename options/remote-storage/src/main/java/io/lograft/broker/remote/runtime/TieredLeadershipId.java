package io.lograft.broker.remote.runtime;

import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import java.util.Optional;

/**
 * Identifies a partition that this broker leads and uploads to remote storage, in one leader epoch.
 *
 * @param name the partition's name, as shown in messages
 */
record TieredLeadershipId(RemoteStorageContext context, PartitionId id, String name, int leaderEpoch) {
    /** Looked up each time, because a replica that moves to another directory gets another runtime. */
    Optional<ReplicaRuntime> replica() {
        return context.partitions().findHosted(id);
    }

    boolean isLedIn(ClusterImage image) {
        return image.hostedPartition(id)
                .filter(partition -> partition.isLedBy(context.self().get().id()))
                .filter(partition -> partition.leaderEpoch() == leaderEpoch)
                .isPresent();
    }
}
