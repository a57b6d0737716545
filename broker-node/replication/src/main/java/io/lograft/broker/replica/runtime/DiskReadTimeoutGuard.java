package io.lograft.broker.replica.runtime;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantByteBudget;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Runs the consumers' reads of one disk on that disk's threads, and tells when the disk does not answer. Readers then
 * abandon their reads and start no others, so that they go on with the partitions of other disks. Thread-safe.
 */
public final class DiskReadTimeoutGuard {
    private static final long TIMEOUT_NS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

    /** A longer timeout comes from a hang, and ends with the next read. */
    private static final long KEPT_TIMEOUT_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** A read counts with at least this size, because its first batch may exceed its limit. */
    private static final int READ_BYTES_MIN = 1 << 20;

    /** The results of reads that readers have yet to take. They are on the heap if the read cache is full. */
    private final TenantByteBudget untaken;

    private final Executor workers;
    private final Executor helpers;
    private final LongSupplier nowNs;

    // Guarded by this object's monitor.
    /** The oldest first. A read that waits for a thread is not among them, because a busy disk still answers. */
    private final SequencedSet<RunningRead> running = new LinkedHashSet<>();
    /**
     * Follows the duration of the reads, so that a disk which is only slow still serves its readers. It falls slowly,
     * because a read from the page cache is quick on any disk.
     */
    private long timeoutNs = TIMEOUT_NS_MIN;

    /** A read from the disk. */
    public interface Reading {
        void run() throws IOException;
    }

    /**
     * A read that runs, or waits for its turn.
     *
     * @param tookNs fails with the read's {@link IOException}
     * @param release must run once, when the read has ended and its result is taken or dropped
     */
    public record StartedRead(CompletableFuture<Long> tookNs, Runnable release) {}

    /** Not a record, because two reads may begin at the same time. */
    private static final class RunningRead {
        private final long startNs;

        RunningRead(long startNs) {
            this.startNs = startNs;
        }
    }

    /**
     * Creates the guard of one disk.
     *
     * @param helpers runs the reads whose caller waits, which it may do on the caller's thread
     */
    public DiskReadTimeoutGuard(Executor workers, Executor helpers, TenantByteBudget untaken, LongSupplier nowNs) {
        this.untaken = untaken;
        this.workers = workers;
        this.helpers = helpers;
        this.nowNs = nowNs;
    }

    /** Returns true while a read has been running for longer than the timeout. */
    public synchronized boolean isSilent() {
        return !running.isEmpty() && nowNs.getAsLong() - running.getFirst().startNs >= timeoutNs;
    }

    /**
     * Starts a read of so many bytes, once the results of earlier reads leave room for the tenant. A
     * read that is abandoned by its turn is skipped, and says nothing about the disk's speed.
     */
    public StartedRead start(Tenant tenant, int bytes, BooleanSupplier isAbandoned, Reading reading) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        Runnable submit = () -> workers.execute(() -> {
            if (isAbandoned.getAsBoolean()) {
                result.complete(0L);
            } else {
                run(reading, result);
            }
        });
        int charged = Math.max(bytes, READ_BYTES_MIN);
        try (TenantByteBudget.Claim claim = untaken.claim()) {
            if (claim.take(tenant, charged, submit)) {
                submit.run();
            }
            return new StartedRead(result, () -> claim.release(charged));
        }
    }

    /** Starts a read at once, and blocks until it has ended or the timeout has passed. It needs no release. */
    public CompletableFuture<Long> startAndWait(Reading reading) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        helpers.execute(() -> run(reading, result));
        try {
            result.get(timeoutNs(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException shownByTheResult) {
            return result;
        }
        return result;
    }

    private void run(Reading reading, CompletableFuture<Long> result) {
        RunningRead read = begin();
        try {
            reading.run();
            result.complete(end(read));
        } catch (IOException failed) {
            end(read);
            result.completeExceptionally(failed);
        }
    }

    private synchronized RunningRead begin() {
        RunningRead read = new RunningRead(nowNs.getAsLong());
        running.add(read);
        return read;
    }

    /** Returns how long the read has taken. */
    private synchronized long end(RunningRead read) {
        running.remove(read);
        long tookNs = nowNs.getAsLong() - read.startNs;
        timeoutNs = Math.max(Math.clamp(timeoutNs / 8 * 7, TIMEOUT_NS_MIN, KEPT_TIMEOUT_NS_MAX), 2 * tookNs);
        return tookNs;
    }

    private synchronized long timeoutNs() {
        return timeoutNs;
    }
}
