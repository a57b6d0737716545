package io.lograft.broker.service.read;

import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.Leaderships;
import io.lograft.model.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Validates a consumer's fetch offset and epochs on the leader. An offset beyond the log end is refused only after a
 * metadata barrier, because a deposed leader's end may be too low. A last-read epoch that does not match the log also
 * causes a barrier, and is ignored once the leader is confirmed. Thread-safe.
 */
public final class ReadJudge {
    private final Leaderships leaderships;
    private final LeadershipBarrier barrier;
    private final Question question;

    /** Runs a replica's local check of a fetch position. */
    public interface Question {
        CompletableFuture<FetchVerdict> ask(PartitionRuntime partition, Place place);
    }

    /** Creates a validator that runs the checks on the replicas' loops. */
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
     * A consumer's fetch position.
     *
     * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
     * @param lastReadEpoch the epoch of the record before the offset, -1 if the client has read none
     */
    public record Place(long offset, int clientLeaderEpoch, int lastReadEpoch) {}

    /** Validates a position. The future completes normally, on any thread. */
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

    /**
     * Drops the last-read epoch from the position, unless the metadata has a newer leader than the one that refused it.
     */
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
