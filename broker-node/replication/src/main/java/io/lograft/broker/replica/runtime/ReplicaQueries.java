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
 * The questions about a replica that only its loop can answer. Any thread may ask, and the answer comes on the loop. A
 * method returns false if the loop has too much to do, and no answer follows then.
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

    /** Asks what a fetch may get. */
    public boolean judgeFetch(long offset, int clientLeaderEpoch, int lastReadEpoch, Consumer<FetchVerdict> answer) {
        return judge(() -> replica.judgeFetch(offset, clientLeaderEpoch, lastReadEpoch), answer);
    }

    /** Asks what a question for the end of the log gets. */
    public boolean judgeEnd(int clientLeaderEpoch, Consumer<FetchVerdict> answer) {
        return judge(() -> replica.judgeEnd(clientLeaderEpoch), answer);
    }

    /** Asks for {@link PartitionReplica#judgeLeadership}. */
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

    /** Asks for {@link PartitionReplica#endOfEpoch}. */
    public boolean endOfEpoch(int leaderEpoch, LongConsumer answer) {
        return context.loop().tryExecute(() -> answer.accept(replica.endOfEpoch(leaderEpoch)));
    }

    /** Asks for the producers that the log knows. */
    public boolean producers(Consumer<List<ProducerStatus>> answer) {
        return context.loop().tryExecute(() -> answer.accept(log.producers()));
    }

    /** Asks for the last batch of the first of these producers that is known. */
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
