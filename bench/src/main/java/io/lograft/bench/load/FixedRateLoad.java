package io.lograft.bench.load;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * A benchmark workload that produces keyed records at a fixed rate and consumes them, on two threads, until it is
 * closed. Latency runs from a record's scheduled time until it is consumed, so a stall shows in every record that
 * waited behind it.
 */
public final class FixedRateLoad implements Closeable {
    private static final int KEYS = 65_536;

    /** At high rates the writer sends a few records at a time, so that its wake-ups do not take the brokers' CPU. */
    private static final long PAUSE_NS_MIN = 200_000;

    /** A system has kept up if it delivers this share of a window's records within the window. */
    private static final double KEPT_UP_SHARE = 0.95;

    private final BenchClientAdapter.Writer writer;
    private final BenchClientAdapter.Reader reader;
    private final Workload workload;
    private final long startNs;
    private final List<Thread> threads;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private volatile Window window = new Window();
    private volatile boolean isClosed;

    /** The rate in records per second, the payload and the batching. */
    public record Workload(int rate, BenchPayload payload, BenchClientAdapter.Batching batching) {}

    /** The action that runs while latencies are measured. */
    public interface Phase {
        void run() throws Exception;
    }

    /** The latencies of the records that were due in a window. Those of records that never came are lower bounds. */
    public record Latencies(
            double p50Ms, double p99Ms, double maxMs, double writeMaxMs, boolean hasKeptUp, long missing) {}

    /** The records with numbers from {@code first} up to {@code end}. */
    private static final class Window {
        private final Histogram micros = new Histogram(3);
        private final BitSet seen = new BitSet();
        private final AtomicLong writeMaxNs = new AtomicLong();
        private volatile long first = Long.MAX_VALUE;
        private volatile long end = Long.MAX_VALUE;

        boolean has(long number) {
            return number >= first && number < end;
        }

        synchronized void arrived(long number, long latencyNs) {
            if (has(number) && !seen.get((int) (number - first))) {
                seen.set((int) (number - first));
                micros.recordValue(Math.max(0, latencyNs / 1000));
            }
        }

        synchronized long missing() {
            return end - first - micros.getTotalCount();
        }
    }

    public FixedRateLoad(BenchClientAdapter driver, String topic, Workload workload)
            throws InterruptedException, ExecutionException {
        this.workload = workload;
        writer = driver.writer(topic, workload.batching());
        writer.sendAndWait(stamped(-1));
        reader = driver.tail(topic);
        startNs = System.nanoTime();
        threads = List.of(thread(this::write), thread(this::read));
        threads.forEach(Thread::start);
    }

    /** Measures the records that are due during the phase, and waits for the last of them up to the timeout. */
    public Latencies measure(Phase phase, Duration timeout) throws Exception {
        Window current = new Window();
        // If the reader saw the window only after its first record, that record would count as lost.
        synchronized (current) {
            window = current;
            current.first = dueCount();
        }
        phase.run();
        synchronized (current) {
            current.end = dueCount();
        }
        boolean hasKeptUp = current.missing() <= (1 - KEPT_UP_SHARE) * (current.end - current.first);
        long endNs = System.nanoTime() + timeout.toNanos();
        while (current.missing() > 0 && failure.get() == null && System.nanoTime() - endNs < 0) {
            Thread.sleep(10);
        }
        if (failure.get() != null) {
            throw new IllegalStateException("the load has failed", failure.get());
        }
        synchronized (current) {
            long missing = current.missing();
            long nowNs = System.nanoTime();
            for (long number = current.first; number < current.end; number++) {
                current.arrived(number, nowNs - dueNs(number));
            }
            Histogram micros = current.micros;
            return new Latencies(
                    micros.getValueAtPercentile(50) / 1e3,
                    micros.getValueAtPercentile(99) / 1e3,
                    micros.getMaxValue() / 1e3,
                    current.writeMaxNs.get() / 1e6,
                    hasKeptUp,
                    missing);
        }
    }

    private void write() {
        for (long number = 0; !isClosed; number++) {
            long dueNs = dueNs(number);
            while (dueNs - System.nanoTime() > 0 && !isClosed) {
                LockSupport.parkNanos(Math.max(PAUSE_NS_MIN, dueNs - System.nanoTime()));
            }
            long sent = number;
            writer.send(("k" + number % KEYS).getBytes(StandardCharsets.UTF_8), stamped(number), problem -> {
                Window current = window;
                if (problem != null) {
                    failure.compareAndSet(null, problem);
                } else if (current.has(sent)) {
                    current.writeMaxNs.accumulateAndGet(System.nanoTime() - dueNs, Math::max);
                }
            });
        }
    }

    private void read() {
        while (!isClosed) {
            reader.poll(value -> {
                long number = ByteBuffer.wrap(value).getLong();
                window.arrived(number, System.nanoTime() - dueNs(number));
            });
        }
    }

    private byte[] stamped(long number) {
        return ByteBuffer.wrap(workload.payload().value(Math.abs(number)).clone())
                .putLong(number)
                .array();
    }

    private long dueNs(long number) {
        return startNs + (long) (number * 1e9 / workload.rate());
    }

    /** The number of records that have been due. */
    public long dueCount() {
        return (long) ((System.nanoTime() - startNs) / 1e9 * workload.rate()) + 1;
    }

    private Thread thread(Runnable task) {
        return Thread.ofPlatform()
                .daemon()
                .uncaughtExceptionHandler((thread, problem) -> failure.compareAndSet(null, problem))
                .unstarted(task);
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        try (reader;
                writer) {
            for (Thread thread : threads) {
                thread.join(Duration.ofSeconds(5));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
