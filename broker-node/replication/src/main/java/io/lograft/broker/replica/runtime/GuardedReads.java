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
 * Lets a loop that serves several disks read from one of them, and go on if that hangs. The loop waits a short time
 * for a thread of the disk. While a read is overdue, no other begins. Safe for use by several threads.
 */
public final class GuardedReads {
    private static final long PATIENCE_NS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    private final Executor threads;
    private final AtomicInteger overdueCount = new AtomicInteger();
    /** Follows the duration of the last read, so that a disk which is only slow still serves its readers. */
    private volatile long patienceNs = PATIENCE_NS_MIN;

    /** A read from the disk. */
    public interface Reading<T> {
        T run() throws IOException;
    }

    GuardedReads(Executor threads) {
        this.threads = threads;
    }

    /** Empty if the caller has to try again later. Then {@code givenUp} runs, once the read no longer uses its memory. */
    public <T> Optional<T> read(Reading<T> reading, Runnable givenUp) throws IOException {
        if (overdueCount.get() > 0) {
            givenUp.run();
            return Optional.empty();
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> run(reading, result));
        try {
            return Optional.of(result.get(patienceNs, TimeUnit.NANOSECONDS));
        } catch (ExecutionException failed) {
            throw (IOException) FutureErrors.unwrap(failed);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return giveUp(result, givenUp);
        } catch (TimeoutException overdue) {
            return giveUp(result, givenUp);
        }
    }

    private <T> void run(Reading<T> reading, CompletableFuture<T> result) {
        long startNs = System.nanoTime();
        try {
            result.complete(reading.run());
        } catch (IOException failed) {
            result.completeExceptionally(failed);
        }
        patienceNs = Math.max(PATIENCE_NS_MIN, 2 * (System.nanoTime() - startNs));
    }

    /** If the read fails in the end, the next attempt meets that failure again. */
    private <T> Optional<T> giveUp(CompletableFuture<T> result, Runnable givenUp) {
        overdueCount.incrementAndGet();
        result.whenComplete((late, failure) -> {
            overdueCount.decrementAndGet();
            givenUp.run();
        });
        return Optional.empty();
    }
}
