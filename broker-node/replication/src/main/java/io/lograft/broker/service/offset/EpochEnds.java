package io.lograft.broker.service.offset;

import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.offset.OffsetFinding.Found;
import io.lograft.broker.service.offset.OffsetFinding.Refused;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up the end offset of a leader epoch, as for Kafka's OffsetForLeaderEpoch. Clients use it to detect log
 * truncation.
 */
final class EpochEnds {
    private EpochEnds() {}

    static CompletableFuture<OffsetFinding> of(
            int leaderEpoch, PartitionRuntime partition, FetchVerdict.Committed committed) {
        if (leaderEpoch < 0 || leaderEpoch > committed.leaderEpoch()) {
            // The barrier has confirmed this leader, so the epoch belongs to a deleted topic or another cluster.
            // Clients reset their position after this response, but would retry forever after an error.
            return CompletableFuture.completedFuture(Found.nothing(committed.leaderEpoch()));
        }
        CompletableFuture<OffsetFinding> told = new CompletableFuture<>();
        boolean isAsked = partition.queries().endOfEpoch(leaderEpoch, end -> {
            int last = partition.log().epochAt(end - 1);
            int ended = last < 0 || leaderEpoch == committed.leaderEpoch() ? leaderEpoch : last;
            told.complete(new Found(end, OffsetFinding.NONE, committed.leaderEpoch(), ended, 0, 0));
        });
        if (!isAsked) {
            told.complete(Refused.of(ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded"));
        }
        return told;
    }
}
