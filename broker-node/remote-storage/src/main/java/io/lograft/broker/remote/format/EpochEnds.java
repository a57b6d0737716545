package io.lograft.broker.remote.format;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;

/**
 * Tells how much is left of what a partition had in a leader epoch. A restore uses offsets again, so a saved offset is
 * compared with this, and never with the partition's end.
 */
public interface EpochEnds {
    /** Where the records of this leader epoch and the earlier ones end. */
    long of(PartitionId partition, int leaderEpoch);

    /** Counts only the uploaded records. */
    static EpochEnds uploadedIn(ClusterImage image) {
        return (partition, leaderEpoch) ->
                image.remote().log(partition).extent().endOfEpoch(leaderEpoch);
    }
}
