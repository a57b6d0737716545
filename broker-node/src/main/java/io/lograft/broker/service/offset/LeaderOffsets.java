package io.lograft.broker.service.offset;

import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.Leaderships;
import io.lograft.broker.service.offset.OffsetFinding.Found;
import io.lograft.broker.service.offset.OffsetFinding.Refused;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Answers about offsets from the logs that this broker leads. The end of a log is told only after a barrier, as a
 * deposed leader that does not know yet would tell an old one. Safe for use by several threads.
 */
public final class LeaderOffsets {
    private final PartitionRegistry partitions;
    private final Leaderships leaderships;
    private final LeadershipBarrier barrier;
    private final Executor readers;

    /** Answers from these replicas; {@code readers} runs the searches that may wait for the disk. */
    public LeaderOffsets(
            PartitionRegistry partitions, Leaderships leaderships, LeadershipBarrier barrier, Executor readers) {
        this.partitions = partitions;
        this.leaderships = leaderships;
        this.barrier = barrier;
        this.readers = readers;
    }

    /** Answers one question; a failure is a refusal, never an exception. */
    public CompletableFuture<OffsetFinding> find(OffsetQuestion question) {
        Optional<PartitionRuntime> led = partitions.find(question.partition());
        if (led.isEmpty()) {
            return CompletableFuture.completedFuture(Refused.of(leaderships.absence(question.partition())));
        }
        PartitionRuntime partition = led.get();
        int epoch = question.clientLeaderEpoch();
        return switch (question.position()) {
            case OffsetQuestion.Position.Earliest earliest ->
                judged(partition, epoch)
                        .thenApply(answered(committed ->
                                Found.at(committed.logStartOffset(), OffsetFinding.NONE, committed.leaderEpoch())));
            case OffsetQuestion.Position.Latest latest ->
                afterBarrier(
                        partition,
                        epoch,
                        verdict -> verdict.thenApply(answered(committed ->
                                Found.at(committed.highWatermark(), OffsetFinding.NONE, committed.leaderEpoch()))));
            case OffsetQuestion.Position.AtOrAfter time ->
                judged(partition, epoch)
                        .thenApplyAsync(
                                answered(committed -> found(
                                        partition,
                                        committed,
                                        end -> partition.log().offsetForTime(time.timestampMs(), end))),
                                readers);
            case OffsetQuestion.Position.GreatestTime greatest ->
                afterBarrier(
                        partition,
                        epoch,
                        verdict -> verdict.thenApplyAsync(
                                answered(committed ->
                                        found(partition, committed, partition.log()::offsetOfGreatestTime)),
                                readers));
            case OffsetQuestion.Position.AgeOf age ->
                judged(partition, epoch)
                        .thenApplyAsync(
                                answered(committed -> RecordAges.of(age.offset(), partition, committed)), readers);
            case OffsetQuestion.Position.LastOf producer ->
                afterBarrier(
                        partition,
                        epoch,
                        verdict -> verdict.thenCompose(judged -> switch (judged) {
                            case FetchVerdict.Committed committed ->
                                ProducerEnds.of(producer.producer(), partition, committed);
                            case FetchVerdict.Refused refused -> CompletableFuture.completedFuture(Refused.of(refused));
                        }));
            case OffsetQuestion.Position.EndOfEpoch end ->
                afterBarrier(
                        partition,
                        epoch,
                        verdict -> verdict.thenCompose(judged -> switch (judged) {
                            case FetchVerdict.Committed committed ->
                                EpochEnds.of(end.leaderEpoch(), partition, committed);
                            case FetchVerdict.Refused refused -> CompletableFuture.completedFuture(Refused.of(refused));
                        }));
        };
    }

    private static CompletableFuture<FetchVerdict> judged(PartitionRuntime partition, int clientLeaderEpoch) {
        CompletableFuture<FetchVerdict> verdict = new CompletableFuture<>();
        if (!partition.judgeEnd(clientLeaderEpoch, verdict::complete)) {
            verdict.complete(new FetchVerdict.Refused(
                    ErrorCode.BUSY,
                    "the loop of " + partition.name() + " has too much to do",
                    Optional.empty(),
                    -1,
                    -1,
                    -1,
                    -1));
        }
        return verdict;
    }

    private CompletableFuture<OffsetFinding> afterBarrier(
            PartitionRuntime partition,
            int clientLeaderEpoch,
            Function<CompletableFuture<FetchVerdict>, CompletableFuture<OffsetFinding>> answer) {
        return answer.apply(barrier.pass().thenCompose(passed -> confirmed(partition, clientLeaderEpoch)))
                .exceptionally(unreachable -> Refused.of(
                        ErrorCode.OFFSET_NOT_AVAILABLE,
                        "leadership could not be confirmed: " + unreachable.getMessage()));
    }

    /**
     * The verdict of a replica after the barrier. The image that the barrier has brought may say that another leads, or
     * that this broker has no replica any more, and the replica's loop may not have seen it yet.
     */
    private CompletableFuture<FetchVerdict> confirmed(PartitionRuntime partition, int clientLeaderEpoch) {
        return judged(partition, clientLeaderEpoch).thenApply(verdict -> {
            Leaderships.Absence known = leaderships.absence(partition.id());
            boolean isConfirmed = verdict instanceof FetchVerdict.Committed committed
                    && known.leader().isPresent()
                    && known.leaderEpoch() == committed.leaderEpoch();
            return isConfirmed || verdict instanceof FetchVerdict.Refused
                    ? verdict
                    : new FetchVerdict.Refused(
                            known.code(), known.message(), known.leader(), known.leaderEpoch(), -1, -1, -1);
        });
    }

    private static Function<FetchVerdict, OffsetFinding> answered(
            Function<FetchVerdict.Committed, OffsetFinding> answer) {
        return verdict -> switch (verdict) {
            case FetchVerdict.Committed committed -> answer.apply(committed);
            case FetchVerdict.Refused refused -> Refused.of(refused);
        };
    }

    /** A search in the log below an offset. */
    private interface Search {
        Optional<OffsetAndTime> below(long endOffsetExclusive) throws IOException;
    }

    private static OffsetFinding found(PartitionRuntime partition, FetchVerdict.Committed committed, Search search) {
        try {
            return search.below(committed.highWatermark())
                    .map(found -> Found.at(found.offset(), found.timestampMs(), committed.leaderEpoch()))
                    .orElseGet(() -> Found.at(OffsetFinding.NONE, OffsetFinding.NONE, committed.leaderEpoch()));
        } catch (IOException broken) {
            return unreadable(partition, broken);
        }
    }

    static OffsetFinding unreadable(PartitionRuntime partition, IOException broken) {
        partition.readFailed(broken);
        return Refused.of(ErrorCode.STORAGE_ERROR, partition.name() + ": " + broken.getMessage());
    }
}
