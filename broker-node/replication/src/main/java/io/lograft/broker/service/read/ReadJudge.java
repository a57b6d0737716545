package io.lograft.broker.service.read;

import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.Leaderships;
import io.lograft.model.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides whether a client may read from an offset. An offset is refused as above the end only after a barrier: a
 * deposed leader that does not know yet has an end that may be too low. The same holds for a reader's epoch that does
 * not fit the log, which is ignored once the barrier has confirmed the leader. Safe for use by several threads.
 */
public final class ReadJudge {
    private final Leaderships leaderships;
    private final LeadershipBarrier barrier;
    private final Question question;

    /** Asks a replica for its own verdict on a place. */
    public interface Question {
        CompletableFuture<FetchVerdict> ask(PartitionRuntime partition, Place place);
    }

    /** Asks replicas on their loops. */
    public ReadJudge(Leaderships leaderships, LeadershipBarrier barrier) {
        this(leaderships, barrier, ReadJudge::askOnItsLoop);
    }

    /** For a caller that shares its thread with the replicas, as in a simulation. */
    public ReadJudge(Leaderships leaderships, LeadershipBarrier barrier, Question question) {
        this.question = question;
        this.leaderships = leaderships;
        this.barrier = barrier;
    }

    /**
     * A place in a partition.
     *
     * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
     * @param lastReadEpoch epoch of the record before the offset, -1 where the client has read none
     */
    public record Place(long offset, int clientLeaderEpoch, int lastReadEpoch) {}

    /** The verdict, on any thread; never exceptionally. */
    CompletableFuture<FetchVerdict> judge(PartitionRuntime partition, Place place) {
        return question.ask(partition, place).thenCompose(verdict -> {
            boolean isForeign = hasForeignEpoch(verdict, place);
            if (!isForeign && !isAboveTheEnd(verdict, place)) {
                return CompletableFuture.completedFuture(verdict);
            }
            return barrier.pass(partition.id())
                    .thenCompose(passed ->
                            question.ask(partition, isForeign ? withoutEpoch(partition, place, verdict) : place))
                    .thenApply(again -> confirmed(partition, place, again))
                    .exceptionally(unreachable -> refused(
                            ErrorCode.OFFSET_NOT_AVAILABLE,
                            "leadership could not be confirmed: " + unreachable.getMessage()));
        });
    }

    /**
     * True if the epoch of the last record read does not fit a log that has lost nothing. Some Kafka clients commit the
     * leader's epoch instead of the record's, and tools copy commits from other clusters.
     */
    private static boolean hasForeignEpoch(FetchVerdict verdict, Place place) {
        return verdict instanceof FetchVerdict.Refused refused
                && refused.code() == ErrorCode.UNKNOWN_LEADER_EPOCH
                && place.clientLeaderEpoch() <= refused.leaderEpoch();
    }

    /** The place as it is if the metadata have a newer leader than the one that refused it. */
    private Place withoutEpoch(PartitionRuntime partition, Place place, FetchVerdict verdict) {
        int leaderEpoch = ((FetchVerdict.Refused) verdict).leaderEpoch();
        return leaderEpoch == leaderships.leaderEpoch(partition.id())
                ? new Place(place.offset(), leaderEpoch, -1)
                : place;
    }

    private static boolean isAboveTheEnd(FetchVerdict verdict, Place place) {
        return verdict instanceof FetchVerdict.Refused refused
                && refused.code() == ErrorCode.OFFSET_OUT_OF_RANGE
                && place.offset() > refused.logStartOffset();
    }

    private FetchVerdict confirmed(PartitionRuntime partition, Place place, FetchVerdict verdict) {
        boolean isOutdated = isAboveTheEnd(verdict, place)
                && ((FetchVerdict.Refused) verdict).leaderEpoch() < leaderships.leaderEpoch(partition.id());
        return isOutdated ? refused(ErrorCode.NOT_LEADER, partition.name() + " has begun another leadership") : verdict;
    }

    private static CompletableFuture<FetchVerdict> askOnItsLoop(PartitionRuntime partition, Place place) {
        CompletableFuture<FetchVerdict> verdict = new CompletableFuture<>();
        boolean isAsked = partition
                .queries()
                .judgeFetch(place.offset(), place.clientLeaderEpoch(), place.lastReadEpoch(), verdict::complete);
        if (!isAsked) {
            verdict.complete(refused(ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded"));
        }
        return verdict;
    }

    private static FetchVerdict refused(ErrorCode code, String message) {
        return new FetchVerdict.Refused(code, message, Optional.empty(), -1, -1, -1, -1);
    }
}
