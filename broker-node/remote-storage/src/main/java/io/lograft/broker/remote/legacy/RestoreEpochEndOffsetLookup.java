package io.lograft.broker.remote.legacy;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;

/**
 * Looks up the offset up to which a leader epoch's records survive a restore from remote storage. After a restore, the
 * partition grows past the offsets of the lost records, and before metadata version 7 it reuses them. So a group's
 * backed-up offset must be compared with this epoch end offset, never with the partition's current end.
 */
public interface RestoreEpochEndOffsetLookup {
    /** Where the records of this leader epoch and the earlier ones end. */
    long of(PartitionId partition, int leaderEpoch);

    /** Counts only the uploaded records. */
    static RestoreEpochEndOffsetLookup uploadedIn(ClusterImage image) {
        return (partition, leaderEpoch) ->
                image.remote().log(partition).extent().endOfEpoch(leaderEpoch);
    }

    /** Counts all records, unless the topic is deleted or was restored after that epoch. Then only the uploaded are left. */
    static RestoreEpochEndOffsetLookup keptIn(ClusterImage image) {
        return (partition, leaderEpoch) -> image.isCutToUploadsSince(partition.topic(), leaderEpoch)
                ? uploadedIn(image).of(partition, leaderEpoch)
                : Long.MAX_VALUE;
    }
}
