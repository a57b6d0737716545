package io.lograft.broker.service.offset;

import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.LogReadFailures;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.offset.OffsetLookupResult.Found;
import io.lograft.broker.service.offset.OffsetLookupResult.Refused;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.Isolation;
import io.lograft.model.Problem;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves offset queries, such as Kafka's ListOffsets, from the logs that this broker leads. Before it returns an end
 * offset, it confirms that this broker's metadata is current, because a deposed leader would return a stale offset.
 * Thread-safe.
 */
public final class LeaderOffsetLookup {
    private final LocalReplicaRegistry partitions;
    private final PartitionLeaderLookup leaderLookup;
    private final FreshMetadataBarrier barrier;
    private final Function<ReplicaRuntime, Executor> readers;
    private final Supplier<RemoteTimestampLookup> remote;

    /** Creates a lookup without remote storage. {@code readers} runs the searches that may block on the disk. */
    public LeaderOffsetLookup(
            LocalReplicaRegistry partitions,
            PartitionLeaderLookup leaderLookup,
            FreshMetadataBarrier barrier,
            Executor readers) {
        this(partitions, leaderLookup, barrier, partition -> readers, () -> RemoteTimestampLookup.NONE);
    }

    /** Creates a lookup with remote storage, and with an executor for each replica's disk. */
    public LeaderOffsetLookup(
            LocalReplicaRegistry partitions,
            PartitionLeaderLookup leaderLookup,
            FreshMetadataBarrier barrier,
            Function<ReplicaRuntime, Executor> readers,
            Supplier<RemoteTimestampLookup> remote) {
        this.remote = remote;
        this.partitions = partitions;
        this.leaderLookup = leaderLookup;
        this.barrier = barrier;
        this.readers = readers;
    }

    /** Runs one query. A failure is returned as a refusal, never thrown. */
    public CompletableFuture<OffsetLookupResult> find(OffsetLookupQuery query) {
        Optional<ReplicaRuntime> led = partitions.find(query.partition());
        if (led.isEmpty()) {
            return CompletableFuture.completedFuture(Refused.of(leaderLookup.notLeaderError(query.partition())));
        }
        UnservedRequestTracker.Request request = led.get().unserved().begin(flowOf(query.position()));
        return find(led.get(), query).whenComplete((result, failure) -> {
            switch (result) {
                case Found found -> request.served();
                case Refused refused -> request.refused(refused.failure());
                case null -> request.failed(failure.toString());
            }
        });
    }

    /** The start of a log needs neither the controller nor remote storage, so finding it says nothing about the rest. */
    private static Flow flowOf(OffsetLookupQuery.Position position) {
        return Flow.withoutOffset(
                Problem.READS_FAILING, "offset lookups (" + position.getClass().getSimpleName() + ")");
    }

    private CompletableFuture<OffsetLookupResult> find(ReplicaRuntime partition, OffsetLookupQuery query) {
        int epoch = query.clientLeaderEpoch();
        Isolation isolation = query.isolation();
        ReplicaCheck ofLeadership = callback -> partition.queries().checkLeadership(epoch, callback);
        ReplicaCheck ofEnd = callback -> partition.queries().checkEndOffset(epoch, callback);
        return switch (query.position()) {
            case OffsetLookupQuery.Position.Earliest earliest ->
                checked(partition, ofLeadership)
                        .thenApply(ifCommitted(committed -> at(committed.logStartOffset(), partition, committed)));
            case OffsetLookupQuery.Position.EarliestLocal local ->
                checked(partition, ofLeadership)
                        .thenApply(ifCommitted(committed -> at(
                                Math.max(
                                        committed.logStartOffset(),
                                        partition.log().logStartOffset()),
                                partition,
                                committed)));
            case OffsetLookupQuery.Position.LastUploaded last ->
                checked(partition, ofLeadership)
                        .thenApply(ifCommitted(committed -> belowRemoteEnd(1, partition, committed)));
            case OffsetLookupQuery.Position.FirstNotUploaded next ->
                checked(partition, ofLeadership)
                        .thenApply(ifCommitted(committed -> belowRemoteEnd(0, partition, committed)));
            case OffsetLookupQuery.Position.Latest latest ->
                confirmed(partition, ofEnd)
                        .thenApply(ifCommitted(committed -> at(committed.end(isolation), partition, committed)));
            case OffsetLookupQuery.Position.AtOrAfter time -> atOrAfter(time.timestampMs(), partition, query);
            case OffsetLookupQuery.Position.GreatestTime greatest ->
                confirmed(partition, ofEnd)
                        .thenApplyAsync(
                                ifCommitted(committed ->
                                        found(partition, committed, isolation, partition.log()::offsetOfGreatestTime)),
                                readers.apply(partition))
                        .thenCompose(local -> orOlder(
                                local, partition, found -> remote.get().greatestFrom(partition, found.timestampMs())));
            case OffsetLookupQuery.Position.AgeOf age ->
                checked(partition, ofEnd)
                        .thenApplyAsync(
                                ifCommitted(committed -> RecordAgeLookup.of(
                                        age.offset(), partition, committed, isolation, remote.get())),
                                readers.apply(partition));
            case OffsetLookupQuery.Position.LastOf producer ->
                confirmed(partition, ofEnd)
                        .thenCompose(ifCommittedAsync(
                                committed -> NamedProducerOffsetLookup.of(producer, partition, committed)));
            case OffsetLookupQuery.Position.EndOfEpoch end ->
                confirmed(partition, ofLeadership)
                        .thenCompose(ifCommittedAsync(
                                committed -> EpochEndOffsetLookup.of(end.leaderEpoch(), partition, committed)));
        };
    }

    /**
     * Estimates the timestamp of a record that is only in remote storage, or returns -1. Does not block or download
     * records.
     */
    public long estimateMs(ReplicaRuntime partition, long offset) {
        return remote.get().estimateMs(partition, offset);
    }

    /**
     * Finds the first record at or after a timestamp. A new leader that does not know its committed end can return a
     * match, but cannot report that there is none.
     */
    private CompletableFuture<OffsetLookupResult> atOrAfter(
            long timestampMs, ReplicaRuntime partition, OffsetLookupQuery query) {
        int epoch = query.clientLeaderEpoch();
        Function<FetchDecision, OffsetLookupResult> local = ifCommitted(committed -> found(
                partition, committed, query.isolation(), end -> partition.log().offsetForTime(timestampMs, end)));
        Function<FetchDecision, CompletableFuture<OffsetLookupResult>> search = verdict ->
                orOlder(local.apply(verdict), partition, found -> remote.get().firstFrom(partition, timestampMs));
        return checked(partition, callback -> partition.queries().checkEndOffset(epoch, callback))
                .thenCompose(verdict -> {
                    if (verdict instanceof FetchDecision.Refused refused
                            && refused.code() == ErrorCode.OFFSET_NOT_AVAILABLE) {
                        return checked(
                                        partition,
                                        callback -> partition.queries().checkLeadership(epoch, callback))
                                .thenComposeAsync(search, readers.apply(partition))
                                .thenApply(finding ->
                                        finding instanceof Found found && found.offset() == OffsetLookupResult.NONE
                                                ? Refused.of(refused)
                                                : finding);
                    }
                    return CompletableFuture.completedFuture(verdict)
                            .thenComposeAsync(search, readers.apply(partition));
                });
    }

    /** Remote storage is searched last, so that it has the records which have left the disk in the meantime. */
    private static CompletableFuture<OffsetLookupResult> orOlder(
            OffsetLookupResult local,
            ReplicaRuntime partition,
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

    private static OffsetLookupResult belowRemoteEnd(
            int distance, ReplicaRuntime partition, FetchDecision.Committed committed) {
        RemoteOffsetRange span = partition.log().remote();
        return span.hasRecords()
                ? at(span.endOffset() - distance, partition, committed)
                : Found.nothing(committed.leaderEpoch());
    }

    /** Submits a check to a replica. Returns false if its loop is overloaded. */
    private interface ReplicaCheck {
        boolean submit(Consumer<FetchDecision> callback);
    }

    private static CompletableFuture<FetchDecision> checked(ReplicaRuntime partition, ReplicaCheck check) {
        CompletableFuture<FetchDecision> verdict = new CompletableFuture<>();
        if (!check.submit(verdict::complete)) {
            verdict.complete(refused(ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded"));
        }
        return verdict;
    }

    /**
     * Runs a check after a metadata barrier, and compares the result with the new image. The replica's loop may not yet
     * have seen that the leader has changed or the replica was removed.
     */
    private CompletableFuture<FetchDecision> confirmed(ReplicaRuntime partition, ReplicaCheck check) {
        return barrier.pass(partition.id())
                .thenCompose(passed -> checked(partition, check))
                .thenApply(verdict -> {
                    PartitionLeaderLookup.NotLeaderError known = leaderLookup.notLeaderError(partition.id());
                    boolean isConfirmed = verdict instanceof FetchDecision.Committed committed
                            && known.leader().isPresent()
                            && known.leaderEpoch() == committed.leaderEpoch();
                    return isConfirmed || verdict instanceof FetchDecision.Refused
                            ? verdict
                            : new FetchDecision.Refused(
                                    known.code(), known.message(), known.leader(), known.leaderEpoch(), -1, -1, -1);
                })
                .exceptionally(unreachable -> refused(
                        ErrorCode.OFFSET_NOT_AVAILABLE,
                        "leadership could not be confirmed: " + unreachable.getMessage()));
    }

    private static FetchDecision refused(ErrorCode code, String message) {
        return new FetchDecision.Refused(code, message, Optional.empty(), -1, -1, -1, -1);
    }

    private static OffsetLookupResult at(long offset, ReplicaRuntime partition, FetchDecision.Committed committed) {
        return Found.at(offset, OffsetLookupResult.NONE, partition.log(), committed.leaderEpoch());
    }

    private static Function<FetchDecision, CompletableFuture<OffsetLookupResult>> ifCommittedAsync(
            Function<FetchDecision.Committed, CompletableFuture<OffsetLookupResult>> callback) {
        return verdict -> switch (verdict) {
            case FetchDecision.Committed committed -> callback.apply(committed);
            case FetchDecision.Refused refused -> CompletableFuture.completedFuture(Refused.of(refused));
        };
    }

    private static Function<FetchDecision, OffsetLookupResult> ifCommitted(
            Function<FetchDecision.Committed, OffsetLookupResult> callback) {
        return verdict -> switch (verdict) {
            case FetchDecision.Committed committed -> callback.apply(committed);
            case FetchDecision.Refused refused -> Refused.of(refused);
        };
    }

    /** A search in the log below an offset. */
    private interface Search {
        Optional<OffsetAndTime> below(long endOffsetExclusive) throws IOException;
    }

    private static OffsetLookupResult found(
            ReplicaRuntime partition, FetchDecision.Committed committed, Isolation isolation, Search search) {
        try {
            return search.below(committed.end(isolation))
                    .map(found ->
                            Found.at(found.offset(), found.timestampMs(), partition.log(), committed.leaderEpoch()))
                    .orElseGet(() -> Found.nothing(committed.leaderEpoch()));
        } catch (IOException broken) {
            return unreadable(partition, broken);
        }
    }

    static OffsetLookupResult unreadable(ReplicaRuntime partition, IOException broken) {
        partition.readFailed(broken);
        return new Refused(LogReadFailures.of(partition.topicPartition(), broken), Optional.empty(), -1);
    }
}
