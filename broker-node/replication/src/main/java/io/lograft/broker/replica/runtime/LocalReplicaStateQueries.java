package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.replica.FetchDecision;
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
 * Lets request handlers query a replica's leadership, offsets and producers. Each query runs on the event loop that
 * owns the replica. Any thread may submit one, and the callback runs on the loop. If the loop is overloaded, a method
 * returns false and never calls back.
 */
public final class LocalReplicaStateQueries {
    private final ReplicaContext context;
    private final PartitionReplica replica;
    private final PartitionLog log;
    private final BooleanSupplier isStopped;

    LocalReplicaStateQueries(ReplicaContext context, PartitionReplica replica, BooleanSupplier isStopped) {
        this.context = context;
        this.replica = replica;
        this.log = context.log();
        this.isStopped = isStopped;
    }

    /** Checks whether a fetch may read from this offset, and how far. */
    public boolean checkFetch(long offset, int clientLeaderEpoch, int lastReadEpoch, Consumer<FetchDecision> callback) {
        return evaluate(() -> replica.checkFetch(offset, clientLeaderEpoch, lastReadEpoch), callback);
    }

    /** Queries the end offset that may be reported to clients. */
    public boolean checkEndOffset(int clientLeaderEpoch, Consumer<FetchDecision> callback) {
        return evaluate(() -> replica.checkEndOffset(clientLeaderEpoch), callback);
    }

    /** Runs {@link PartitionReplica#checkLeadership} on the loop. */
    public boolean checkLeadership(int clientLeaderEpoch, Consumer<FetchDecision> callback) {
        return evaluate(() -> replica.checkLeadership(clientLeaderEpoch), callback);
    }

    private boolean evaluate(Supplier<FetchDecision> decision, Consumer<FetchDecision> callback) {
        return context.loop()
                .tryExecute(
                        () -> callback.accept(isStopped.getAsBoolean() ? gone() : withStableOffset(decision.get())),
                        () -> callback.accept(gone()));
    }

    private FetchDecision withStableOffset(FetchDecision decision) {
        return decision instanceof FetchDecision.Committed bounds
                ? new FetchDecision.Committed(
                        bounds.highWatermark(),
                        bounds.logStartOffset(),
                        bounds.leaderEpoch(),
                        log.lastStableOffset(bounds.highWatermark()))
                : decision;
    }

    private FetchDecision gone() {
        return new FetchDecision.Refused(
                ErrorCode.NOT_LEADER, context.name() + " is no longer here", Optional.empty(), -1, -1, -1, -1);
    }

    /** Runs {@link PartitionReplica#endOfEpoch} on the loop. */
    public boolean endOfEpoch(int leaderEpoch, LongConsumer callback) {
        return context.loop().tryExecute(() -> callback.accept(replica.endOfEpoch(leaderEpoch)));
    }

    /** Queries the producers that the log knows. */
    public boolean producers(Consumer<List<PartitionProducerStatus>> callback) {
        return context.loop().tryExecute(() -> callback.accept(log.producers()));
    }

    /** Queries the last batch of the first known producer in the list. */
    public boolean lastOf(List<Long> producerIds, Consumer<Optional<ProducerStates.Entry>> callback) {
        return context.loop()
                .tryExecute(() -> callback.accept(producerIds.stream()
                        .flatMap(id -> log.lastOf(id).stream())
                        .findFirst()));
    }

    /** The producers that have an open transaction at the log end, the oldest first. */
    public CompletableFuture<List<PartitionProducerStatus>> openTransactions() {
        return CompletableFuture.supplyAsync(
                () -> isStopped.getAsBoolean() ? List.of() : log.openTransactions(), context.loop());
    }
}
