package io.lograft.cli.failover;

import io.lograft.cli.Deadline;
import io.lograft.cli.load.LoadTestRateLimiter;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import java.time.Duration;
import java.util.Random;

/**
 * Produces records at a fixed rate, round-robin to all partitions, for {@code perf failover}. It runs on its own thread
 * until closed. Send times are scheduled in advance, so a blocked producer shows as latency and not as a lower rate.
 */
final class FailoverLoadGenerator implements AutoCloseable {
    private static final Duration DECIDED_MAX = Duration.ofSeconds(60);
    private static final long POLL_MS = 5;

    private final Producer producer;
    private final String topic;
    private final int partitionCount;
    private final int rate;
    private final byte[] value;
    private final Thread thread = new Thread(this::run, "load");
    private volatile PerfFailoverStatsWindow window;
    private volatile boolean isClosed;

    /** Creates a generator and starts its thread. */
    static FailoverLoadGenerator start(Producer producer, String topic, int partitionCount, int rate, int sizeBytes) {
        FailoverLoadGenerator load = new FailoverLoadGenerator(producer, topic, partitionCount, rate, sizeBytes);
        load.thread.setDaemon(true);
        load.thread.start();
        return load;
    }

    private FailoverLoadGenerator(Producer producer, String topic, int partitionCount, int rate, int sizeBytes) {
        this.producer = producer;
        this.topic = topic;
        this.partitionCount = partitionCount;
        this.rate = rate;
        this.value = new byte[sizeBytes];
        new Random(1).nextBytes(value);
        this.window = new PerfFailoverStatsWindow(partitionCount, System.nanoTime());
    }

    private void run() {
        new LoadTestRateLimiter(System.nanoTime(), rate)
                .run(
                        Long.MAX_VALUE,
                        () -> isClosed ? null : value,
                        (number, next, dueNs, nowNs) -> send((int) (number % partitionCount), dueNs));
    }

    private void send(int partition, long dueNs) {
        PerfFailoverStatsWindow own = window;
        own.sent();
        producer.send(ProducerRecord.of(topic, value).withPartition(partition), (written, failure) -> {
            if (failure != null) {
                own.failed(failure);
                return;
            }
            long nowNs = System.nanoTime();
            own.acknowledged(dueNs, nowNs);
            window.recordProgress(partition, dueNs, nowNs);
        });
    }

    /** Begins a window; records due from now on belong to it. The one before is closed. */
    PerfFailoverStatsWindow begin() {
        PerfFailoverStatsWindow before = window;
        long nowNs = System.nanoTime();
        PerfFailoverStatsWindow next = new PerfFailoverStatsWindow(partitionCount, nowNs);
        window = next;
        before.close(nowNs);
        return next;
    }

    /** Waits until every record of a closed window is acknowledged or has failed. Returns false on timeout. */
    static boolean awaitOutcomes(PerfFailoverStatsWindow closed) throws InterruptedException {
        return new Deadline(DECIDED_MAX).until(closed::isDecided, POLL_MS);
    }

    /** Sends nothing more. */
    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
