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
import java.util.function.Consumer;

/** A queue worker's session on this broker. It passes the worker's calls to the queue's loop. Thread-safe. */
final class WorkerSession extends LeaseHolder implements QueueWorker {
    private final QueueContext context;
    private final String queueName;
    private final Listener listener;

    /** Set by the caller's thread, so that a call that still waits leases nothing more. */
    private volatile boolean isClosed;

    /** Owned by: the queue's loop. */
    private int turn;

    WorkerSession(QueueContext context, String queueName, String member, WorkerKind kind, Listener listener) {
        super(member, kind);
        this.listener = listener;
        this.context = context;
        this.queueName = queueName;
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
        onLoop(queue -> {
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
        onLoop(queue -> queue.waiting().end(this));
    }

    @Override
    public CompletableFuture<Settled> settle(PartitionId partition, List<Settlement> settlements) {
        CompletableFuture<Settled> answer = new CompletableFuture<>();
        withState(partition, answer, (loaded, time) -> loaded.settle(this, settlements, time, answer::complete));
        return answer;
    }

    @Override
    public CompletableFuture<Settled> reclaim(PartitionId partition, List<OffsetSpan> offsets) {
        CompletableFuture<Settled> answer = new CompletableFuture<>();
        withState(partition, answer, (loaded, time) -> loaded.reclaim(this, offsets, time, answer::complete));
        return answer;
    }

    /** A queue that has not started on the partition has leased nothing there. */
    private void withState(
            PartitionId partition,
            CompletableFuture<Settled> answer,
            BiConsumer<QueuePartitionRuntime, QueueTime> work) {
        onLoop(queue -> queue.withState(
                partition,
                false,
                work,
                why -> answer.complete(Settled.refused(
                        why.code() == ErrorCode.NONE ? ErrorCode.LEASE_LOST : why.code(), why.message()))));
    }

    private void onLoop(Consumer<QueueScheduler> work) {
        QueueScheduler.execute(context, queueName, work);
    }

    @Override
    public CompletableFuture<Void> close() {
        isClosed = true;
        CompletableFuture<Void> done = new CompletableFuture<>();
        onLoop(queue -> {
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
