package io.lograft.broker.service.read;

import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.model.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Validates a consumer's fetch offset and leader epochs on the partition leader. Thread-safe.
 *
 * <p>This broker may have lost the leadership without knowing it, and then its log may be out of date. So in two cases
 * it first waits for fresh metadata to confirm that it still leads. One is a fetch offset beyond the log end, which it
 * then refuses. The other is a leader epoch of the consumer's last record that does not match the log. It then ignores
 * that epoch, because some Kafka clients commit a wrong one.
 */
public final class FetchOffsetValidator {
    private final PartitionLeaderLookup leaderLookup;
    private final FreshMetadataBarrier barrier;
    private final ReplicaCheck replicaCheck;

    /** Runs a replica's local check of a fetch position. */
    public interface ReplicaCheck {
        CompletableFuture<FetchDecision> check(ReplicaRuntime partition, Position position);
    }

    /** Creates a validator that runs the checks on the replicas' loops. */
    public FetchOffsetValidator(PartitionLeaderLookup leaderLookup, FreshMetadataBarrier barrier) {
        this(leaderLookup, barrier, FetchOffsetValidator::checkOnItsLoop);
    }

    /**
     * Creates a validator with a custom replica check, for a caller that shares its thread with the replicas, as in a
     * simulation.
     */
    public FetchOffsetValidator(
            PartitionLeaderLookup leaderLookup, FreshMetadataBarrier barrier, ReplicaCheck replicaCheck) {
        this.replicaCheck = replicaCheck;
        this.leaderLookup = leaderLookup;
        this.barrier = barrier;
    }

    /**
     * A consumer's fetch position.
     *
     * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
     * @param lastReadEpoch the epoch of the record before the offset, -1 if the client has read none
     */
    public record Position(long offset, int clientLeaderEpoch, int lastReadEpoch) {}

    /** Validates a position. The future completes normally, on any thread. */
    CompletableFuture<FetchDecision> validate(ReplicaRuntime partition, Position position) {
        return replicaCheck.check(partition, position).thenCompose(verdict -> {
            boolean isForeign = hasForeignEpoch(verdict, position);
            if (!isForeign && !isAboveTheEnd(verdict, position)) {
                return CompletableFuture.completedFuture(verdict);
            }
            return barrier.pass(partition.id())
                    .thenCompose(passed -> replicaCheck.check(
                            partition, isForeign ? withoutEpoch(partition, position, verdict) : position))
                    .thenApply(again -> confirmed(partition, position, again))
                    .exceptionally(unreachable -> refused(
                            ErrorCode.OFFSET_NOT_AVAILABLE,
                            "leadership could not be confirmed: " + unreachable.getMessage()));
        });
    }

    /**
     * Returns true if the consumer's last-read epoch does not match the log, although the log has lost no records. This
     * happens because some Kafka clients commit the leader's epoch instead of the record's, and tools copy commits from
     * other clusters.
     */
    private static boolean hasForeignEpoch(FetchDecision verdict, Position position) {
        return verdict instanceof FetchDecision.Refused refused
                && refused.code() == ErrorCode.UNKNOWN_LEADER_EPOCH
                && position.clientLeaderEpoch() <= refused.leaderEpoch();
    }

    /**
     * Drops the last-read epoch from the position, unless the metadata has a newer leader than the one that refused it.
     */
    private Position withoutEpoch(ReplicaRuntime partition, Position position, FetchDecision verdict) {
        int leaderEpoch = ((FetchDecision.Refused) verdict).leaderEpoch();
        return leaderEpoch == leaderLookup.leaderEpoch(partition.id())
                ? new Position(position.offset(), leaderEpoch, -1)
                : position;
    }

    private static boolean isAboveTheEnd(FetchDecision verdict, Position position) {
        return verdict instanceof FetchDecision.Refused refused
                && refused.code() == ErrorCode.OFFSET_OUT_OF_RANGE
                && position.offset() > refused.logStartOffset();
    }

    private FetchDecision confirmed(ReplicaRuntime partition, Position position, FetchDecision verdict) {
        boolean isOutdated = isAboveTheEnd(verdict, position)
                && ((FetchDecision.Refused) verdict).leaderEpoch() < leaderLookup.leaderEpoch(partition.id());
        return isOutdated ? refused(ErrorCode.NOT_LEADER, partition.name() + " has begun another leadership") : verdict;
    }

    private static CompletableFuture<FetchDecision> checkOnItsLoop(ReplicaRuntime partition, Position position) {
        CompletableFuture<FetchDecision> verdict = new CompletableFuture<>();
        boolean isAccepted = partition
                .queries()
                .checkFetch(
                        position.offset(), position.clientLeaderEpoch(), position.lastReadEpoch(), verdict::complete);
        if (!isAccepted) {
            verdict.complete(refused(ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded"));
        }
        return verdict;
    }

    private static FetchDecision refused(ErrorCode code, String message) {
        return new FetchDecision.Refused(code, message, Optional.empty(), -1, -1, -1, -1);
    }
}
