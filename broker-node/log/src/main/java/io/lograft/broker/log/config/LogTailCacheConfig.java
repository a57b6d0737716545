package io.lograft.broker.log.config;

import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import java.time.Duration;

/**
 * The limits of the cache that keeps a log's newest batches in memory.
 *
 * @param bytesMax the size limit for one log; 0 disables the cache
 * @param age how long a batch stays cached
 * @param budget the memory that the caches of all logs share
 */
public record LogTailCacheConfig(int bytesMax, Duration age, LogTailCacheBudget budget) {
    /** 4 MiB of each log for 10 seconds, and of all logs together their part of the heap. */
    public static final LogTailCacheConfig DEFAULTS = new LogTailCacheConfig(
            4 << 20,
            Duration.ofSeconds(10),
            new LogTailCacheBudget(MemoryPlan.ofThisProcess().bytes(MemoryBudgetCategory.LOG_TAILS)));

    public LogTailCacheConfig {
        if (bytesMax < 0 || age.isNegative()) {
            throw new IllegalArgumentException(
                    "tail bytes " + bytesMax + ", tail age ms " + age.toMillis() + ": must be 0 or more");
        }
    }

    /** Returns the default limits, with a budget that counts against this one. */
    public static LogTailCacheConfig within(HeapBudget heap) {
        MemoryBudgetCategory tails = MemoryBudgetCategory.LOG_TAILS;
        return new LogTailCacheConfig(
                DEFAULTS.bytesMax,
                DEFAULTS.age,
                new LogTailCacheBudget(heap.plan().bytes(tails), heap.account(tails)));
    }
}
