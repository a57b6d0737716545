package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The broker's side of a session with one worker, which is a consumer of a queue. It runs the worker's requests, such
 * as acquiring and acknowledging records, on the queue's event loop. Thread-safe.
 */
final class WorkerSessionRuntime extends QueueLeaseHolder implements WorkerSession {
    private final QueueContext context;
    private final String queueName;
    private final Listener listener;

    /** Set by the caller's thread, so that a call that still waits leases nothing more. */
    private volatile boolean isClosed;

    /** Owned by: the queue's loop. */
    private int turn;

    /** When a damaged range may next end this worker's wait. Owned by: the queue's loop. */
    long nextDamageReportMs = Long.MIN_VALUE;

    WorkerSessionRuntime(
            QueueContext context, String queueName, String member, QueueWorkerKind kind, Listener listener) {
        super(member, kind);
        this.listener = listener;
        this.context = context;
        this.queueName = queueName;
        // A session may end after one record, as that of an HTTP request does, so sessions begin at different turns.
        this.turn = Math.floorMod(member.hashCode(), Short.MAX_VALUE);
    }

    @Override
    public CompletableFuture<List<QueueAcquireResult>> acquire(QueueAcquireRequest demand) {
        return demand.recordsMax() > 0 ? await(demand) : CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<List<PartitionId>> awaitWork(List<PartitionId> partitions, long waitMs) {
        return await(new QueueAcquireRequest(partitions, 0, 0, true, waitMs, WorkerIsolation.UNKNOWN))
                .thenApply(found ->
                        found.stream().map(QueueAcquireResult::partition).toList());
    }

    private CompletableFuture<List<QueueAcquireResult>> await(QueueAcquireRequest demand) {
        CompletableFuture<List<QueueAcquireResult>> response = new CompletableFuture<>();
        onLoop(queue -> {
            if (isClosed) {
                response.complete(List.of());
            } else {
                queue.waiting().add(this, demand, response);
            }
        });
        return response;
    }

    @Override
    public void stopWaiting() {
        onLoop(queue -> queue.waiting().end(this));
    }

    @Override
    public CompletableFuture<QueueSettleResult> settle(PartitionId partition, List<QueueSettlement> settlements) {
        CompletableFuture<QueueSettleResult> response = new CompletableFuture<>();
        withState(partition, response, (loaded, time) -> loaded.settle(this, settlements, time, response::complete));
        return response;
    }

    @Override
    public CompletableFuture<QueueSettleResult> reclaim(PartitionId partition, List<QueueOffsetRange> offsets) {
        CompletableFuture<QueueSettleResult> response = new CompletableFuture<>();
        withState(partition, response, (loaded, time) -> loaded.reclaim(this, offsets, time, response::complete));
        return response;
    }

    /** A queue that has not started on the partition has leased nothing there. */
    private void withState(
            PartitionId partition,
            CompletableFuture<QueueSettleResult> response,
            BiConsumer<QueuePartitionRuntime, QueueClockReading> work) {
        onLoop(queue -> queue.withState(
                partition,
                false,
                work,
                why -> response.complete(QueueSettleResult.refused(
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

    void lost(PartitionId partition, List<QueueOffsetRange> offsets) {
        listener.leasesLost(partition, offsets);
    }
}
