package io.lograft.broker.api.produce;

import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.FifoByteBudget;

/**
 * Protects a broker from overload by limiting the in-flight bytes of all gRPC produce streams, as
 * {@code KafkaRequestMemoryPool} does for the Kafka protocol.
 *
 * <p>Followers must replicate what a leader appends within the allowed replica lag time. So only a small backlog of
 * batches is admitted for appending. Further requests wait in a longer queue, and are rejected when that queue is full
 * too. {@link StalledProducePartitionTracker} takes the batches of stalled partitions out of the backlog early.
 * Thread-safe.
 */
public final class ProduceBacklogLimiter {
    /**
     * A stream with at most this many bytes in flight uses a separate budget, and does not queue behind heavy
     * producers.
     */
    static final int SMALL_STREAM_BYTES_MAX = 64 << 10;

    private static final long STALL_CHECK_INTERVAL_MS = 250;
    private static final int MAIN_TO_SMALL_RATIO = 4;

    /** Receives the admission decision for a request. Exactly one method is called. */
    interface Request {
        /** Admits the request at once. Each batch must be released from the budget when it completes. */
        void admitted(FifoByteBudget budget);

        /**
         * Admits the request after a wait, with the duties of {@link #admitted}. Runs on any thread, which may hold
         * locks.
         */
        void admittedLater(FifoByteBudget budget);

        void refused();
    }

    private final long streamBytesMax;
    private final HeapAccount heap;
    private final FifoByteBudget mainBudget;
    private final FifoByteBudget smallStreamBudget;
    private final FifoByteBudget queue;
    private final StalledProducePartitionTracker stalled;

    public ProduceBacklogLimiter(long streamBytesMax, HeapBudget budget) {
        // A single stream may fill only half of the budget.
        long ordinaryBytesMax = budget.plan().bytes(MemoryBudgetCategory.PRODUCE_APPENDED)
                * MAIN_TO_SMALL_RATIO
                / (MAIN_TO_SMALL_RATIO + 1);
        this.streamBytesMax = Math.min(streamBytesMax, ordinaryBytesMax / 2);
        this.mainBudget = new FifoByteBudget(2 * this.streamBytesMax);
        this.smallStreamBudget = new FifoByteBudget(2 * this.streamBytesMax / MAIN_TO_SMALL_RATIO);
        long queueBytesMax = budget.plan().bytes(MemoryBudgetCategory.PRODUCE_WAITING);
        this.queue = new FifoByteBudget(queueBytesMax);
        this.stalled = new StalledProducePartitionTracker(queue, Math.min(2 * this.streamBytesMax, queueBytesMax / 2));
        this.heap = budget.account(MemoryBudgetCategory.PRODUCE_APPENDED);
        heap.count(mainBudget::takenBytes);
        heap.count(smallStreamBudget::takenBytes);
        budget.account(MemoryBudgetCategory.PRODUCE_WAITING).count(queue::takenBytes);
    }

    /** Starts checking for stalled partitions periodically. The loop must never block on a disk. */
    public void startStallChecks(EventLoop loop) {
        loop.scheduleEvery(STALL_CHECK_INTERVAL_MS, stalled::tick);
    }

    StalledProducePartitionTracker stalled() {
        return stalled;
    }

    /** Returns the number of in-flight bytes at which a stream is no longer read. */
    long streamBytesMax() {
        return streamBytesMax;
    }

    /**
     * Admits, queues or rejects a request. {@code streamBytes} is its stream's in-flight size, including this request.
     */
    void enter(long bytes, long streamBytes, Request request) {
        if (streamBytes <= SMALL_STREAM_BYTES_MAX && smallStreamBudget.tryTake(bytes)) {
            request.admitted(smallStreamBudget);
        } else if (!heap.hasRoom(bytes, Math.max(streamBytes - bytes, SMALL_STREAM_BYTES_MAX))) {
            // One user can open many streams, so only those within the small streams' budget count as holding little.
            request.refused();
        } else if (mainBudget.tryTake(bytes)) {
            request.admitted(mainBudget);
        } else if (!queue.tryTake(bytes)) {
            request.refused();
        } else {
            Runnable granted = () -> {
                queue.release(bytes);
                request.admittedLater(mainBudget);
            };
            if (mainBudget.take(bytes, granted)) {
                granted.run();
            }
        }
    }
}
