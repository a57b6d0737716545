package io.lograft.broker.service.offset;

import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.log.state.RemoteSpan;
import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.Leaderships;
import io.lograft.broker.service.offset.OffsetFinding.Found;
import io.lograft.broker.service.offset.OffsetFinding.Refused;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.Isolation;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves offset queries, such as Kafka's ListOffsets, from the logs that this broker leads. The end offset is returned
 * only after a metadata barrier, because a deposed leader would return a stale one. Thread-safe.
 */
public final class LeaderOffsets {
    private final PartitionRegistry partitions;
    private final Leaderships leaderships;
    private final LeadershipBarrier barrier;
    private final Function<PartitionRuntime, Executor> readers;
    private final RemoteTimes remote;

    /** Creates a lookup without remote storage. {@code readers} runs the searches that may block on the disk. */
    public LeaderOffsets(
            PartitionRegistry partitions, Leaderships leaderships, LeadershipBarrier barrier, Executor readers) {
        this(partitions, leaderships, barrier, partition -> readers, RemoteTimes.NONE);
    }

    /** Creates a lookup with remote storage, and with an executor for each replica's disk. */
    public LeaderOffsets(
            PartitionRegistry partitions,
            Leaderships leaderships,
            LeadershipBarrier barrier,
            Function<PartitionRuntime, Executor> readers,
            RemoteTimes remote) {
        this.remote = remote;
        this.partitions = partitions;
        this.leaderships = leaderships;
        this.barrier = barrier;
        this.readers = readers;
    }

    /** Runs one query. A failure is returned as a refusal, never thrown. */
    public CompletableFuture<OffsetFinding> find(OffsetQuestion question) {
        Optional<PartitionRuntime> led = partitions.find(question.partition());
        if (led.isEmpty()) {
            return CompletableFuture.completedFuture(Refused.of(leaderships.absence(question.partition())));
        }
        PartitionRuntime partition = led.get();
        int epoch = question.clientLeaderEpoch();
        Isolation isolation = question.isolation();
        Judge ofLeadership = answer -> partition.queries().judgeLeadership(epoch, answer);
        Judge ofEnd = answer -> partition.queries().judgeEnd(epoch, answer);
        return switch (question.position()) {
            case OffsetQuestion.Position.Earliest earliest ->
                judged(partition, ofLeadership)
                        .thenApply(answered(committed -> at(committed.logStartOffset(), partition, committed)));
            case OffsetQuestion.Position.EarliestLocal local ->
                judged(partition, ofLeadership)
                        .thenApply(answered(committed -> at(
                                Math.max(
                                        committed.logStartOffset(),
                                        partition.log().logStartOffset()),
                                partition,
                                committed)));
            case OffsetQuestion.Position.LastUploaded last ->
                judged(partition, ofLeadership)
                        .thenApply(answered(committed -> belowRemoteEnd(1, partition, committed)));
            case OffsetQuestion.Position.FirstNotUploaded next ->
                judged(partition, ofLeadership)
                        .thenApply(answered(committed -> belowRemoteEnd(0, partition, committed)));
            case OffsetQuestion.Position.Latest latest ->
                confirmed(partition, ofEnd)
                        .thenApply(answered(committed -> at(committed.end(isolation), partition, committed)));
            case OffsetQuestion.Position.AtOrAfter time -> atOrAfter(time.timestampMs(), partition, question);
            case OffsetQuestion.Position.GreatestTime greatest ->
                confirmed(partition, ofEnd)
                        .thenApplyAsync(
                                answered(committed ->
                                        found(partition, committed, isolation, partition.log()::offsetOfGreatestTime)),
                                readers.apply(partition))
                        .thenCompose(local -> orOlder(
                                local, partition, found -> remote.greatestFrom(partition, found.timestampMs())));
            case OffsetQuestion.Position.AgeOf age ->
                judged(partition, ofEnd)
                        .thenApplyAsync(
                                answered(committed ->
                                        RecordAges.of(age.offset(), partition, committed, isolation, remote)),
                                readers.apply(partition));
            case OffsetQuestion.Position.LastOf producer ->
                confirmed(partition, ofEnd)
                        .thenCompose(answeredLater(committed -> ProducerEnds.of(producer, partition, committed)));
            case OffsetQuestion.Position.EndOfEpoch end ->
                confirmed(partition, ofLeadership)
                        .thenCompose(answeredLater(committed -> EpochEnds.of(end.leaderEpoch(), partition, committed)));
        };
    }

    /**
     * Estimates the timestamp of a record that is only in remote storage, or returns -1. Does not block or download
     * records.
     */
    public long estimateMs(PartitionRuntime partition, long offset) {
        return remote.estimateMs(partition, offset);
    }

    /**
     * Finds the first record at or after a timestamp. A new leader that does not know its committed end can return a
     * match, but cannot report that there is none.
     */
    private CompletableFuture<OffsetFinding> atOrAfter(
            long timestampMs, PartitionRuntime partition, OffsetQuestion question) {
        int epoch = question.clientLeaderEpoch();
        Function<FetchVerdict, OffsetFinding> local = answered(committed -> found(
                partition,
                committed,
                question.isolation(),
                end -> partition.log().offsetForTime(timestampMs, end)));
        Function<FetchVerdict, CompletableFuture<OffsetFinding>> search =
                verdict -> orOlder(local.apply(verdict), partition, found -> remote.firstFrom(partition, timestampMs));
        return judged(partition, answer -> partition.queries().judgeEnd(epoch, answer))
                .thenCompose(verdict -> {
                    if (verdict instanceof FetchVerdict.Refused refused
                            && refused.code() == ErrorCode.OFFSET_NOT_AVAILABLE) {
                        return judged(partition, answer -> partition.queries().judgeLeadership(epoch, answer))
                                .thenComposeAsync(search, readers.apply(partition))
                                .thenApply(finding ->
                                        finding instanceof Found found && found.offset() == OffsetFinding.NONE
                                                ? Refused.of(refused)
                                                : finding);
                    }
                    return CompletableFuture.completedFuture(verdict)
                            .thenComposeAsync(search, readers.apply(partition));
                });
    }

    /** Remote storage is searched last, so that it has the records which have left the disk in the meantime. */
    private static CompletableFuture<OffsetFinding> orOlder(
            OffsetFinding local,
            PartitionRuntime partition,
            Function<Found, CompletableFuture<Optional<OffsetAndTime>>> search) {
        if (!(local instanceof Found found)) {
            return CompletableFuture.completedFuture(local);
        }
        return search.apply(found).handle((older, failure) -> {
            if (failure != null) {
                Throwable cause = FutureErrors.unwrap(failure);
                return Refused.of(ErrorCode.REMOTE_STORAGE_UNAVAILABLE, partition.name() + ": " + cause.getMessage());
            }
            return older.map(record ->
                            Found.at(record.offset(), record.timestampMs(), partition.log(), found.leaderEpoch()))
                    .orElse(found);
        });
    }

    private static OffsetFinding belowRemoteEnd(
            int distance, PartitionRuntime partition, FetchVerdict.Committed committed) {
        RemoteSpan span = partition.log().remote();
        return span.hasRecords()
                ? at(span.endOffset() - distance, partition, committed)
                : Found.nothing(committed.leaderEpoch());
    }

    /** Submits a check to a replica. Returns false if its loop is overloaded. */
    private interface Judge {
        boolean ask(Consumer<FetchVerdict> answer);
    }

    private static CompletableFuture<FetchVerdict> judged(PartitionRuntime partition, Judge judge) {
        CompletableFuture<FetchVerdict> verdict = new CompletableFuture<>();
        if (!judge.ask(verdict::complete)) {
            verdict.complete(refused(ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded"));
        }
        return verdict;
    }

    /**
     * Runs a check after a metadata barrier, and compares the result with the new image. The replica's loop may not yet
     * have seen that the leader has changed or the replica was removed.
     */
    private CompletableFuture<FetchVerdict> confirmed(PartitionRuntime partition, Judge judge) {
        return barrier.pass(partition.id())
                .thenCompose(passed -> judged(partition, judge))
                .thenApply(verdict -> {
                    Leaderships.Absence known = leaderships.absence(partition.id());
                    boolean isConfirmed = verdict instanceof FetchVerdict.Committed committed
                            && known.leader().isPresent()
                            && known.leaderEpoch() == committed.leaderEpoch();
                    return isConfirmed || verdict instanceof FetchVerdict.Refused
                            ? verdict
                            : new FetchVerdict.Refused(
                                    known.code(), known.message(), known.leader(), known.leaderEpoch(), -1, -1, -1);
                })
                .exceptionally(unreachable -> refused(
                        ErrorCode.OFFSET_NOT_AVAILABLE,
                        "leadership could not be confirmed: " + unreachable.getMessage()));
    }

    private static FetchVerdict refused(ErrorCode code, String message) {
        return new FetchVerdict.Refused(code, message, Optional.empty(), -1, -1, -1, -1);
    }

    private static OffsetFinding at(long offset, PartitionRuntime partition, FetchVerdict.Committed committed) {
        return Found.at(offset, OffsetFinding.NONE, partition.log(), committed.leaderEpoch());
    }

    private static Function<FetchVerdict, CompletableFuture<OffsetFinding>> answeredLater(
            Function<FetchVerdict.Committed, CompletableFuture<OffsetFinding>> answer) {
        return verdict -> switch (verdict) {
            case FetchVerdict.Committed committed -> answer.apply(committed);
            case FetchVerdict.Refused refused -> CompletableFuture.completedFuture(Refused.of(refused));
        };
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

    private static OffsetFinding found(
            PartitionRuntime partition, FetchVerdict.Committed committed, Isolation isolation, Search search) {
        try {
            return search.below(committed.end(isolation))
                    .map(found ->
                            Found.at(found.offset(), found.timestampMs(), partition.log(), committed.leaderEpoch()))
                    .orElseGet(() -> Found.nothing(committed.leaderEpoch()));
        } catch (IOException broken) {
            return unreadable(partition, broken);
        }
    }

    static OffsetFinding unreadable(PartitionRuntime partition, IOException broken) {
        partition.readFailed(broken);
        return Refused.of(ErrorCode.STORAGE_ERROR, partition.name() + ": " + broken.getMessage());
    }
}
