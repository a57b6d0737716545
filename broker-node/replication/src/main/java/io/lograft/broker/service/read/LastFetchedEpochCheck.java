package io.lograft.broker.service.read;

import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;

/**
 * Detects whether a Kafka consumer has read records that the log does not have, using the {@code last_fetched_epoch} in
 * its fetch request. The fetch offset must not be beyond the end of that leader epoch. The check does not require the
 * record before the fetch offset to have exactly that epoch, because some clients send the current leader epoch
 * instead.
 */
final class LastFetchedEpochCheck {
    private LastFetchedEpochCheck() {}

    /** Returns true if the fetch is certainly valid, so that the epoch's end offset need not be looked up. */
    static boolean isClearlyValid(FetchStartPosition start, ReplicaRuntime partition) {
        int epoch = start.lastReadEpoch();
        if (epoch < 0) {
            return true;
        }
        ReplicaReadBounds view = partition.view();
        long offset = start.offset();
        boolean isAtStart = offset == view.logStartOffset() && epoch <= view.leaderEpoch();
        boolean isOfLeader = epoch == view.leaderEpoch() && offset <= view.highWatermark();
        // The metadata keep only the newest epochs of remote storage.
        boolean isForgotten = offset > view.logStartOffset()
                && offset <= partition.log().logStartOffset()
                && epoch <= view.leaderEpoch()
                && partition.log().epochAt(offset - 1) < 0;
        return isForgotten
                || isAtStart
                || isOfLeader
                || epoch == partition.log().epochAt(offset - 1);
    }

    static OffsetLookupQuery query(PartitionId partition, FetchStartPosition start) {
        return new OffsetLookupQuery(
                partition,
                start.clientLeaderEpoch(),
                new OffsetLookupQuery.Position.EndOfEpoch(start.lastReadEpoch()),
                Isolation.UNCOMMITTED);
    }

    /** Returns true if the client has read records that the log does not have. */
    static boolean diverges(FetchStartPosition start, OffsetLookupResult.Found end) {
        return end.offsetEpoch() < start.lastReadEpoch() || end.offset() < start.offset();
    }
}
