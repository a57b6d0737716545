package io.lograft.broker.gateway;

import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.client.ReadMemory;
import io.lograft.model.Failure;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory of the consumers that run inside a broker, on behalf of the web console and of clients of the
 * simple API. Thread-safe.
 */
public final class EmbeddedConsumerMemoryBudget {
    private static final long LARGEST_BATCH_BYTES = 64 << 20;

    private final BrokerResourcePools budgets;
    private final HeapAccount heap;
    private final AtomicLong refusalCount = new AtomicLong();

    public EmbeddedConsumerMemoryBudget(BrokerResourcePools budgets) {
        this.budgets = budgets;
        this.heap = budgets.heap().account(MemoryBudgetCategory.READING);
    }

    /** Opens the memory account of one consumer. The caller closes it once the consumer's last records are sent. */
    public ConsumerMemory open(Tenant tenant) {
        return new ConsumerMemory(tenant);
    }

    /** The memory of one consumer. */
    public final class ConsumerMemory implements ReadMemory, AutoCloseable {
        private final Tenant tenant;
        private final TenantFairSharePool.Lease lease;
        private volatile Failure refusal;
        private volatile boolean isOutOfCredit;
        private volatile long creditBytesMax;
        // These three belong to the consumer's thread.
        private long refusalsSeen = refusalCount.get();
        private boolean isKeeping;
        private long keptBytes;

        private ConsumerMemory(Tenant tenant) {
            this.tenant = tenant;
            this.lease = budgets.reading().lease(tenant);
        }

        Tenant tenant() {
            return tenant;
        }

        void reportCredit(long bytes) {
            isOutOfCredit = bytes <= 0;
            if (bytes > creditBytesMax) {
                creditBytesMax = bytes;
            }
        }

        /** Raises the prefetch size to match the client's credit, but only while half of the user's share is free. */
        @Override
        public long prefetchBytes(long configured) {
            long wanted = Math.min(creditBytesMax, prefetchBytesMax());
            return wanted > configured && lease.hasRoom(shareBytes() / 2) ? wanted : configured;
        }

        @Override
        public boolean isOutOfCredit() {
            return isOutOfCredit;
        }

        @Override
        public boolean tryTake(long bytes) {
            if (lease.tryTake(bytes)) {
                return true;
            }
            refusalCount.incrementAndGet();
            refusal = budgets.refusals()
                    .refuse(
                            OverloadLimitName.READ_MEMORY,
                            "this broker has no memory for " + bytes + " more bytes of records for " + tenant);
            return false;
        }

        @Override
        public void release(long bytes) {
            if (isKeeping) {
                keptBytes += bytes;
            } else {
                lease.release(bytes);
            }
        }

        /** A batch that cannot fit beside the broker's state fails, because waiting for other readers would not help. */
        @Override
        public long bytesMax() {
            return Math.min(shareBytes(), heap.requestBytesMax());
        }

        private long shareBytes() {
            return budgets.reading().shareMax();
        }

        /**
         * Returns the prefetch limit. A high-latency link needs a large one, but eight such consumers still leave their
         * user room for the largest batch.
         */
        long prefetchBytesMax() {
            return Math.clamp((shareBytes() - LARGEST_BATCH_BYTES) / 8, 1 << 20, 16 << 20);
        }

        /** Returns the last refusal, if there was one. */
        Optional<Failure> refusal() {
            return Optional.ofNullable(refusal);
        }

        /** Returns whether the heap is nearly full, or any consumer has been denied memory since the last call. */
        boolean isNeededByOthers() {
            long before = refusalsSeen;
            refusalsSeen = refusalCount.get();
            return refusalsSeen != before || !heap.hasRoomToCache();
        }

        /** Defers releases, because the consumer will be polled while records of an earlier poll are still in use. */
        void retain() {
            isKeeping = true;
        }

        /** Releases the memory retained since {@link #retain}, once its records are sent or dropped. */
        void releaseRetained() {
            isKeeping = false;
            lease.release(keptBytes);
            keptBytes = 0;
        }

        @Override
        public void close() {
            lease.close();
        }
    }
}
