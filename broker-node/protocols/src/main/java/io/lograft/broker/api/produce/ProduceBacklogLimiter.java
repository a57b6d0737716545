package io.lograft.broker.api.produce;

import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantByteBudget;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.concurrent.EventLoop;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Protects a broker from overload by limiting the in-flight bytes of all gRPC produce streams, as
 * {@code KafkaRequestMemoryPool} does for the Kafka protocol.
 *
 * <p>Followers must replicate what a leader appends within the allowed replica lag time. So only a small backlog of
 * batches is admitted for appending. Further requests wait in a longer queue, and are rejected when that queue is full
 * too. {@link StalledProducePartitionTracker} takes the batches of stalled partitions out of the backlog early.
 * Tenants take turns at the backlog, and none can fill it or the queue. Thread-safe.
 */
public final class ProduceBacklogLimiter {
    /**
     * A stream with at most this many bytes in flight uses a separate budget, and does not queue behind heavy
     * producers.
     */
    static final int SMALL_STREAM_BYTES_MAX = 64 << 10;

    private static final long STALL_CHECK_INTERVAL_MS = 250;
    private static final int MAIN_TO_SMALL_RATIO = 4;

    private static final Tenant STALLED = new Tenant("stalled partitions");

    /** Receives the admission decision for a request. Exactly one method is called. */
    interface Request {
        /** Admits the request at once. Each batch must be released when it completes. */
        void admitted(Admission admission);

        /**
         * Admits the request after a wait, with the duties of {@link #admitted}. Runs on any thread, which may hold
         * locks.
         */
        void admittedLater(Admission admission);

        void refused();
    }

    /** The part of the backlog that one request holds. Its batches give it back one by one, on any thread. */
    static final class Admission {
        private final AtomicLong heldBytes;
        private final LongConsumer releasing;

        private Admission(long bytes, LongConsumer releasing) {
            this.heldBytes = new AtomicLong(bytes);
            this.releasing = releasing;
        }

        /** A very large request is charged less than its size, so its last batches may have nothing to give back. */
        void release(long bytes) {
            long released = Math.min(bytes, heldBytes.getAndAdd(-bytes));
            if (released > 0) {
                releasing.accept(released);
            }
        }
    }

    private final long streamBytesMax;
    private final HeapAccount heap;
    private final TenantByteBudget mainBudget;
    private final TenantByteBudget smallStreamBudget;
    private final TenantFairSharePool queue;
    private final StalledProducePartitionTracker stalled;

    public ProduceBacklogLimiter(long streamBytesMax, HeapBudget budget) {
        long ordinaryBytesMax = budget.plan().bytes(MemoryBudgetCategory.PRODUCE_APPENDED)
                * MAIN_TO_SMALL_RATIO
                / (MAIN_TO_SMALL_RATIO + 1);
        // A single stream may fill only half of its tenant's share.
        this.streamBytesMax = Math.min(streamBytesMax, TenantFairSharePool.shareOf(ordinaryBytesMax) / 2);
        long mainBytes = Math.min(ordinaryBytesMax, TenantFairSharePool.sizeForShare(2 * this.streamBytesMax));
        this.heap = budget.account(MemoryBudgetCategory.PRODUCE_APPENDED);
        // A request that the heap has no room for is refused before it waits.
        this.mainBudget = TenantByteBudget.ignoringHeap(mainBytes, heap);
        this.smallStreamBudget = TenantByteBudget.ignoringHeap(mainBytes / MAIN_TO_SMALL_RATIO, heap);
        long queueBytesMax = budget.plan().bytes(MemoryBudgetCategory.PRODUCE_WAITING);
        this.queue = new TenantFairSharePool(queueBytesMax);
        this.stalled = new StalledProducePartitionTracker(
                queue.lease(STALLED), Math.min(2 * this.streamBytesMax, queueBytesMax / 2));
        budget.account(MemoryBudgetCategory.PRODUCE_WAITING).count(queue::held);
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
    void enter(Tenant tenant, long bytes, long streamBytes, Request request) {
        if (streamBytes <= SMALL_STREAM_BYTES_MAX && admitAtOnce(smallStreamBudget, tenant, bytes, request)) {
            return;
        }
        // One user can open many streams, so only those within the small streams' budget count as holding little.
        if (!heap.hasRoom(bytes, Math.max(streamBytes - bytes, SMALL_STREAM_BYTES_MAX))) {
            request.refused();
        } else if (!admitAtOnce(mainBudget, tenant, bytes, request)) {
            enqueue(tenant, bytes, request);
        }
    }

    private static boolean admitAtOnce(TenantByteBudget budget, Tenant tenant, long bytes, Request request) {
        try (TenantByteBudget.Claim claim = budget.claim()) {
            if (!claim.tryTake(tenant, bytes)) {
                return false;
            }
            request.admitted(new Admission(budget.counted(bytes), claim::release));
            return true;
        }
    }

    private void enqueue(Tenant tenant, long bytes, Request request) {
        TenantFairSharePool.Lease waiting = queue.lease(tenant);
        if (!waiting.tryTake(bytes)) {
            waiting.close();
            request.refused();
            return;
        }
        try (TenantByteBudget.Claim claim = mainBudget.claim()) {
            Runnable granted = () -> {
                waiting.close();
                request.admittedLater(new Admission(mainBudget.counted(bytes), claim::release));
            };
            if (claim.take(tenant, bytes, granted)) {
                granted.run();
            }
        }
    }
}
