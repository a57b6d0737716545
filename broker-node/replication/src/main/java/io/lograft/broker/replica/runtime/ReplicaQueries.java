package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.ProducerStatus;
import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Runs queries of a replica's state on its partition loop. Any thread may submit one, and the callback runs on the
 * loop. If the loop is overloaded, a method returns false and never calls back.
 */
public final class ReplicaQueries {
    private final ReplicaContext context;
    private final PartitionReplica replica;
    private final PartitionLog log;
    private final BooleanSupplier isStopped;

    ReplicaQueries(ReplicaContext context, PartitionReplica replica, BooleanSupplier isStopped) {
        this.context = context;
        this.replica = replica;
        this.log = context.log();
        this.isStopped = isStopped;
    }

    /** Checks whether a fetch may read from this offset, and how far. */
    public boolean judgeFetch(long offset, int clientLeaderEpoch, int lastReadEpoch, Consumer<FetchVerdict> answer) {
        return judge(() -> replica.judgeFetch(offset, clientLeaderEpoch, lastReadEpoch), answer);
    }

    /** Queries the end offset that may be reported to clients. */
    public boolean judgeEnd(int clientLeaderEpoch, Consumer<FetchVerdict> answer) {
        return judge(() -> replica.judgeEnd(clientLeaderEpoch), answer);
    }

    /** Runs {@link PartitionReplica#judgeLeadership} on the loop. */
    public boolean judgeLeadership(int clientLeaderEpoch, Consumer<FetchVerdict> answer) {
        return judge(() -> replica.judgeLeadership(clientLeaderEpoch), answer);
    }

    private boolean judge(Supplier<FetchVerdict> verdict, Consumer<FetchVerdict> answer) {
        return context.loop()
                .tryExecute(
                        () -> answer.accept(isStopped.getAsBoolean() ? gone() : withStableOffset(verdict.get())),
                        () -> answer.accept(gone()));
    }

    private FetchVerdict withStableOffset(FetchVerdict verdict) {
        return verdict instanceof FetchVerdict.Committed bounds
                ? new FetchVerdict.Committed(
                        bounds.highWatermark(),
                        bounds.logStartOffset(),
                        bounds.leaderEpoch(),
                        log.lastStableOffset(bounds.highWatermark()))
                : verdict;
    }

    private FetchVerdict gone() {
        return new FetchVerdict.Refused(
                ErrorCode.NOT_LEADER, context.name() + " is no longer here", Optional.empty(), -1, -1, -1, -1);
    }

    /** Runs {@link PartitionReplica#endOfEpoch} on the loop. */
    public boolean endOfEpoch(int leaderEpoch, LongConsumer answer) {
        return context.loop().tryExecute(() -> answer.accept(replica.endOfEpoch(leaderEpoch)));
    }

    /** Queries the producers that the log knows. */
    public boolean producers(Consumer<List<ProducerStatus>> answer) {
        return context.loop().tryExecute(() -> answer.accept(log.producers()));
    }

    /** Queries the last batch of the first known producer in the list. */
    public boolean lastOf(List<Long> producerIds, Consumer<Optional<ProducerStates.Entry>> answer) {
        return context.loop()
                .tryExecute(() -> answer.accept(producerIds.stream()
                        .flatMap(id -> log.lastOf(id).stream())
                        .findFirst()));
    }

    /** The producers that have an open transaction at the log end, the oldest first. */
    public CompletableFuture<List<ProducerStatus>> openTransactions() {
        return CompletableFuture.supplyAsync(
                () -> isStopped.getAsBoolean() ? List.of() : log.openTransactions(), context.loop());
    }
}
