package io.lograft.broker.service.offset;

import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.offset.OffsetLookupResult.Found;
import io.lograft.broker.service.offset.OffsetLookupResult.Refused;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up the end offset of a leader epoch, as for Kafka's OffsetForLeaderEpoch. Clients use it to detect log
 * truncation.
 */
final class EpochEndOffsetLookup {
    private EpochEndOffsetLookup() {}

    static CompletableFuture<OffsetLookupResult> of(
            int leaderEpoch, ReplicaRuntime partition, FetchDecision.Committed committed) {
        if (leaderEpoch < 0 || leaderEpoch > committed.leaderEpoch()) {
            // The barrier has confirmed this leader, so the epoch belongs to a deleted topic or another cluster.
            // Clients reset their position after this response, but would retry forever after an error.
            return CompletableFuture.completedFuture(Found.nothing(committed.leaderEpoch()));
        }
        CompletableFuture<OffsetLookupResult> result = new CompletableFuture<>();
        boolean isAccepted = partition.queries().endOfEpoch(leaderEpoch, end -> {
            int last = partition.log().epochAt(end - 1);
            int ended = last < 0 || leaderEpoch == committed.leaderEpoch() ? leaderEpoch : last;
            result.complete(new Found(end, OffsetLookupResult.NONE, committed.leaderEpoch(), ended, 0, 0));
        });
        if (!isAccepted) {
            result.complete(Refused.of(ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded"));
        }
        return result;
    }
}
