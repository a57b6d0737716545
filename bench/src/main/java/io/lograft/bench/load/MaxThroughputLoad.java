package io.lograft.bench.load;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** A benchmark workload that produces or consumes as fast as the cluster allows. */
public final class MaxThroughputLoad {
    private MaxThroughputLoad() {}

    /** Writes until the count or the time is reached, and returns the count once all records are acknowledged. */
    public static long write(
            BenchClientAdapter.Writer writer, LongFunction<byte[]> values, long countMax, Duration timeMax)
            throws InterruptedException {
        return write(writer, number -> null, values, countMax, timeMax);
    }

    /** Writes records with keys until the count or the time is reached, and returns the count of acknowledged records. */
    public static long write(
            BenchClientAdapter.Writer writer,
            LongFunction<byte[]> keys,
            LongFunction<byte[]> values,
            long countMax,
            Duration timeMax)
            throws InterruptedException {
        Semaphore completions = new Semaphore(0);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Consumer<Throwable> done = problem -> {
            if (problem != null) {
                failure.compareAndSet(null, problem);
            }
            completions.release();
        };
        long endNs = System.nanoTime() + timeMax.toNanos();
        int count = 0;
        while (count < countMax && failure.get() == null && (count % 256 != 255 || System.nanoTime() - endNs < 0)) {
            writer.send(keys.apply(count), values.apply(count), done);
            count++;
        }
        while (completions.availablePermits() < count) {
            Thread.sleep(1);
        }
        if (failure.get() != null) {
            throw new IllegalStateException("a write has failed", failure.get());
        }
        return count;
    }

    /** Writes so many records with a writer of its own. */
    public static void fill(BenchClientAdapter driver, String topic, BenchPayload payload, long count)
            throws IOException, InterruptedException {
        try (BenchClientAdapter.Writer writer = driver.writer(topic, BenchClientAdapter.Batching.LARGE)) {
            write(writer, payload::value, count, Duration.ofDays(1));
        }
    }

    /** Reads until it has at least so many records. */
    public static void read(BenchClientAdapter.Reader reader, long count) throws InterruptedException {
        long[] read = {0};
        while (read[0] < count) {
            if (Thread.interrupted()) {
                throw new InterruptedException(read[0] + " of " + count + " records were read");
            }
            reader.poll(value -> read[0] += value.length > 0 ? 1 : 0);
        }
    }

    /** Runs each task on its own thread, and throws the failure of the first that has failed. */
    public static void runInParallel(List<Callable<Void>> tasks) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Void> task : threads.invokeAll(tasks)) {
                task.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
