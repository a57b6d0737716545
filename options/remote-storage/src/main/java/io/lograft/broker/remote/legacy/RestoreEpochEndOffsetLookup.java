package io.lograft.broker.remote.legacy;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;

/**
 * Looks up where a leader epoch's records end after a restore from remote storage, which loses the records that were
 * not uploaded. A group's backed-up offset must be compared with this end offset, to see whether it points into the
 * lost records.
 *
 * <p>The partition's current end would hide the loss, because new records move that end past the lost offsets. Before
 * metadata version 7, new records even reuse the lost offsets.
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
