package io.lograft.broker.service.read;

import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.ReadView;
import io.lograft.broker.service.offset.OffsetFinding;
import io.lograft.broker.service.offset.OffsetQuestion;
import io.lograft.model.PartitionId;

/**
 * Checks the {@code last_fetched_epoch} of a Kafka fetch: the fetch offset must not be beyond the end of that epoch. It
 * need not be the epoch of the previous record, and some clients send the leader's epoch.
 */
final class LastFetchedEpoch {
    private LastFetchedEpoch() {}

    /** Returns true if the fetch is certainly valid, so that the epoch's end offset need not be looked up. */
    static boolean isPlain(ReadStart asked, PartitionRuntime partition) {
        int epoch = asked.lastReadEpoch();
        if (epoch < 0) {
            return true;
        }
        ReadView view = partition.view();
        long offset = asked.offset();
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

    static OffsetQuestion question(PartitionId partition, ReadStart asked) {
        return new OffsetQuestion(
                partition, asked.clientLeaderEpoch(), new OffsetQuestion.Position.EndOfEpoch(asked.lastReadEpoch()));
    }

    /** True if the client has read records that the log does not have. */
    static boolean diverges(ReadStart asked, OffsetFinding.Found end) {
        return end.offsetEpoch() < asked.lastReadEpoch() || end.offset() < asked.offset();
    }
}
