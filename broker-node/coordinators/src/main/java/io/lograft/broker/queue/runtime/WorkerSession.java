package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.Acquired;
import io.lograft.broker.queue.Demand;
import io.lograft.broker.queue.LeaseHolder;
import io.lograft.broker.queue.OffsetSpan;
import io.lograft.broker.queue.QueueTime;
import io.lograft.broker.queue.Settled;
import io.lograft.broker.queue.Settlement;
import io.lograft.broker.queue.WorkerKind;
import io.lograft.broker.queue.service.QueueWorker;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** A worker's session: takes its calls to the loop of its queue. Safe for use by several threads. */
final class WorkerSession extends LeaseHolder implements QueueWorker {
    private final Consumer<Consumer<HostedQueue>> onLoop;
    private final Listener listener;

    /** Set by the caller's thread, so that a call that still waits leases nothing more. */
    private volatile boolean isClosed;

    /** Owned by: the queue's loop. */
    private int turn;

    WorkerSession(String member, WorkerKind kind, Listener listener, Consumer<Consumer<HostedQueue>> onLoop) {
        super(member, kind);
        this.listener = listener;
        this.onLoop = onLoop;
    }

    @Override
    public CompletableFuture<List<Acquired>> acquire(Demand demand) {
        return demand.recordsMax() > 0 ? await(demand) : CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<List<PartitionId>> awaitWork(List<PartitionId> partitions, long waitMs) {
        return await(new Demand(partitions, 0, 0, true, waitMs))
                .thenApply(found -> found.stream().map(Acquired::partition).toList());
    }

    private CompletableFuture<List<Acquired>> await(Demand demand) {
        CompletableFuture<List<Acquired>> answer = new CompletableFuture<>();
        onLoop.accept(queue -> {
            if (isClosed) {
                answer.complete(List.of());
            } else {
                queue.waiting().add(this, demand, answer);
            }
        });
        return answer;
    }

    @Override
    public void stopWaiting() {
        onLoop.accept(queue -> queue.waiting().end(this));
    }

    @Override
    public CompletableFuture<Settled> settle(PartitionId partition, List<Settlement> settlements) {
        // A confirmation is final, so it must not leave while a former leader may still deliver the record.
        return change(partition, LoadedPartition::afterFormerLeaders, (loaded, time) -> {
            // The same broker may lead in a new epoch, and then the worker has had no cause to reclaim.
            if (kind() == WorkerKind.NATIVE && loaded.awaitsReclaims(time) && !isClosed) {
                List<OffsetSpan> spans = settlements.stream()
                        .map(one -> new OffsetSpan(one.first(), one.last()))
                        .toList();
                loaded.core.reclaim(this, spans, time);
            }
            return loaded.core.settle(this, settlements, time);
        });
    }

    @Override
    public CompletableFuture<Settled> reclaim(PartitionId partition, List<OffsetSpan> offsets) {
        return change(
                partition,
                (loaded, confirm) -> confirm.run(),
                (loaded, time) ->
                        isClosed ? new Settled(ErrorCode.NONE, "", offsets) : loaded.core.reclaim(this, offsets, time));
    }

    private CompletableFuture<Settled> change(
            PartitionId partition,
            BiConsumer<LoadedPartition, Runnable> timing,
            BiFunction<LoadedPartition, QueueTime, Settled> call) {
        CompletableFuture<Settled> answer = new CompletableFuture<>();
        onLoop.accept(queue -> queue.withState(
                partition,
                false,
                (loaded, time) -> {
                    Settled settled = call.apply(loaded, time);
                    if (settled.error() != ErrorCode.NONE) {
                        answer.complete(settled);
                    } else {
                        loaded.writer.whenStored((code, message) -> timing.accept(
                                loaded,
                                () -> answer.complete(
                                        code == ErrorCode.NONE ? settled : Settled.refused(code, message))));
                    }
                },
                why -> answer.complete(Settled.refused(
                        why.code() == ErrorCode.NONE ? ErrorCode.LEASE_LOST : why.code(), why.message()))));
        return answer;
    }

    @Override
    public CompletableFuture<Void> close() {
        isClosed = true;
        CompletableFuture<Void> done = new CompletableFuture<>();
        onLoop.accept(queue -> {
            queue.waiting().end(this);
            queue.release(this);
            done.complete(null);
        });
        return done;
    }

    boolean isClosed() {
        return isClosed;
    }

    int nextTurn() {
        turn = (turn + 1) % Short.MAX_VALUE;
        return turn;
    }

    void lost(PartitionId partition, List<OffsetSpan> offsets) {
        listener.leasesLost(partition, offsets);
    }
}
