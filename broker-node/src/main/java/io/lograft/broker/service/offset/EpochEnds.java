package io.lograft.broker.service.offset;

import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.offset.OffsetFinding.Found;
import io.lograft.broker.service.offset.OffsetFinding.Refused;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletableFuture;

/**
 * Answers how far the records of a leadership reach, by which a client sees whether the records that it read are still
 * there.
 */
final class EpochEnds {
    private EpochEnds() {}

    static CompletableFuture<OffsetFinding> of(
            int leaderEpoch, PartitionRuntime partition, FetchVerdict.Committed committed) {
        if (leaderEpoch > committed.leaderEpoch()) {
            return CompletableFuture.completedFuture(Refused.of(
                    ErrorCode.UNKNOWN_LEADER_EPOCH,
                    partition.name() + " is in leader epoch " + committed.leaderEpoch() + ", not yet in "
                            + leaderEpoch));
        }
        CompletableFuture<OffsetFinding> told = new CompletableFuture<>();
        boolean isAsked = partition.endOfEpoch(
                leaderEpoch, end -> told.complete(Found.at(end, OffsetFinding.NONE, committed.leaderEpoch())));
        if (!isAsked) {
            told.complete(Refused.of(ErrorCode.BUSY, "the loop of " + partition.name() + " has too much to do"));
        }
        return told;
    }
}
