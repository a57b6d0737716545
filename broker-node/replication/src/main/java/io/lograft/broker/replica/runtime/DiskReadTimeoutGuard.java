package io.lograft.broker.replica.runtime;

import io.lograft.model.FutureErrors;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a consumer's disk read with a timeout, so that one hanging disk does not block an event loop that serves several
 * disks. The read runs on one of the disk's own threads, and the loop waits for it only briefly. While a read is
 * overdue, no other read starts on that disk. Thread-safe.
 */
public final class DiskReadTimeoutGuard {
    private static final long TIMEOUT_NS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    private final Executor threads;
    private final AtomicInteger overdueCount = new AtomicInteger();
    /** Follows the duration of the last read, so that a disk which is only slow still serves its readers. */
    private volatile long timeoutNs = TIMEOUT_NS_MIN;

    /** A read from the disk. */
    public interface Reading<T> {
        T run() throws IOException;
    }

    DiskReadTimeoutGuard(Executor threads) {
        this.threads = threads;
    }

    /**
     * Runs a read, or returns empty if the caller must retry later. In that case the callback runs once the read no
     * longer uses its memory.
     */
    public <T> Optional<T> read(Reading<T> reading, Runnable onAbandoned) throws IOException {
        if (overdueCount.get() > 0) {
            onAbandoned.run();
            return Optional.empty();
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> run(reading, result));
        try {
            return Optional.of(result.get(timeoutNs, TimeUnit.NANOSECONDS));
        } catch (ExecutionException failed) {
            throw (IOException) FutureErrors.unwrap(failed);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return giveUp(result, onAbandoned);
        } catch (TimeoutException overdue) {
            return giveUp(result, onAbandoned);
        }
    }

    private <T> void run(Reading<T> reading, CompletableFuture<T> result) {
        long startNs = System.nanoTime();
        try {
            result.complete(reading.run());
        } catch (IOException failed) {
            result.completeExceptionally(failed);
        }
        timeoutNs = Math.max(TIMEOUT_NS_MIN, 2 * (System.nanoTime() - startNs));
    }

    /** Abandons a read. A late failure is ignored, because the next attempt will hit it again. */
    private <T> Optional<T> giveUp(CompletableFuture<T> result, Runnable onAbandoned) {
        overdueCount.incrementAndGet();
        result.whenComplete((late, failure) -> {
            overdueCount.decrementAndGet();
            onAbandoned.run();
        });
        return Optional.empty();
    }
}
