package io.lograft.broker.service.read;

import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import java.util.concurrent.TimeUnit;

/**
 * Lends the pooled memory of the {@link SegmentReadCache} to fetch responses, so that the Kafka and gRPC handlers need
 * not depend on the log packages. Thread-safe.
 */
public final class FetchBufferPool {
    private final SegmentReadCache cache;
    private final long bytesMax;

    public FetchBufferPool(long bytesMax) {
        this.bytesMax = bytesMax;
        cache = new SegmentReadCache(bytesMax, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /**
     * Creates unpooled buffers, for a reader that keeps the data it has read. Every read allocates new memory, so a
     * {@code Loan} need not be closed.
     */
    public static FetchBufferPool unpooled() {
        return new FetchBufferPool(0);
    }

    public Loan loan() {
        return new Loan(cache.loan());
    }

    /** The size of the memory that loans hold. */
    public long lentBytes() {
        return cache.lentBytes();
    }

    /**
     * Returns true if loans hold more than half of the cache. A response that may stay unread should then copy its
     * records, so that stuck consumers leave the rest to those that read.
     */
    public boolean isMostlyLent() {
        return lentBytes() > bytesMax / 2;
    }

    public void reportTo(BrokerMetrics metrics) {
        metrics.register(Metric.READ_CACHE_HITS, cache::hitCount);
        metrics.register(Metric.READ_CACHE_MISSES, cache::missCount);
        metrics.register(Metric.READ_CACHE_LENT, this::lentBytes);
        metrics.register(Metric.MEMORY_USED, MemoryBudgetCategory.READ_CACHE.label(), cache::allocatedBytes);
    }

    /** The memory of one fetch response. Used by one thread at a time. */
    public static final class Loan implements AutoCloseable {
        final SegmentReadCache.Loan ofCache;

        private Loan(SegmentReadCache.Loan ofCache) {
            this.ofCache = ofCache;
        }

        /** Releases the memory once the response is sent or dropped. The loan can then be reused. */
        @Override
        public void close() {
            ofCache.close();
        }
    }
}
