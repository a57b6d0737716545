package io.lograft.broker.remote.legacy;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;

/**
 * Looks up the offset up to which a leader epoch's records survive a restore. A restore reuses offsets, so a backed-up
 * offset is compared with this, and never with the partition's end.
 */
public interface SurvivingEpochEndOffsets {
    /** Where the records of this leader epoch and the earlier ones end. */
    long of(PartitionId partition, int leaderEpoch);

    /** Counts only the uploaded records. */
    static SurvivingEpochEndOffsets uploadedIn(ClusterImage image) {
        return (partition, leaderEpoch) ->
                image.remote().log(partition).extent().endOfEpoch(leaderEpoch);
    }

    /** Counts all records, unless the topic is deleted or was restored after that epoch. Then only the uploaded are left. */
    static SurvivingEpochEndOffsets keptIn(ClusterImage image) {
        return (partition, leaderEpoch) -> image.isCutToUploadsSince(partition.topic(), leaderEpoch)
                ? uploadedIn(image).of(partition, leaderEpoch)
                : Long.MAX_VALUE;
    }
}
