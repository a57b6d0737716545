package io.lograft.cli.perf;

import io.lograft.cli.ProgressPrinter;
import io.lograft.cli.load.LoadTestRateLimiter;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One run of {@code perf latency}: produces at a fixed rate, round-robin to all partitions, on the caller's thread, and
 * consumes the records on a second thread. An instance cannot be reused.
 */
final class PerfLatencyRun {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Producer producer;
    private final Consumer consumer;
    private final Load load;
    private final List<TopicPartition> partitions;
    private final Thread reader = new Thread(this::read, "reader");
    private PerfLatencyTracker ledger;
    private volatile boolean isOver;
    private volatile RuntimeException readFailure;

    /**
     * The records to send, and their rate.
     *
     * @param warmUpRecords records sent first, which do not count
     * @param records records sent after these
     * @param arrivalMax an acknowledged record that has not arrived after this time is missing
     */
    record Load(
            String topic,
            int sizeBytes,
            double recordsPerSecond,
            long warmUpRecords,
            long records,
            Duration arrivalMax) {
        long total() {
            return warmUpRecords + records;
        }
    }

    /** Seeks the consumer to the topic's end, so that it sees every record sent from now on. */
    PerfLatencyRun(Producer producer, Consumer consumer, Load load) {
        this.producer = producer;
        this.consumer = consumer;
        this.load = load;
        this.partitions = consumer.partitionsOf(load.topic());
        consumer.assign(partitions);
        consumer.endOffsets(partitions).forEach(consumer::seek);
    }

    /**
     * Sends all records, and waits until each one failed, or was acknowledged and arrived or is missing. Rethrows a
     * failure that stopped the reader.
     */
    void run(ProgressPrinter progress) throws InterruptedException {
        int runId = ThreadLocalRandom.current().nextInt();
        long startNs = System.nanoTime();
        ledger = new PerfLatencyTracker(
                new PerfLatencyTracker.Schedule(
                        runId,
                        startNs,
                        load.recordsPerSecond(),
                        load.warmUpRecords(),
                        load.arrivalMax().toNanos()),
                PerfLatencyTracker.UNSETTLED_MAX);
        reader.setDaemon(true);
        reader.start();
        try {
            PerfValueSource.FixedSize values = new PerfValueSource.FixedSize(runId, load.sizeBytes());
            new LoadTestRateLimiter(startNs, load.recordsPerSecond())
                    .run(load.total(), values::next, (number, value, dueNs, nowNs) -> send(value, progress));
            producer.flush();
            while (!ledger.isSettled(System.nanoTime())) {
                pauseAndCheck(progress);
            }
            progress.showRecords(ledger.acknowledgedCount(), System.nanoTime());
        } finally {
            isOver = true;
            consumer.wakeup();
            reader.join();
        }
    }

    private void send(byte[] value, ProgressPrinter progress) {
        while (!ledger.hasRoom(System.nanoTime())) {
            pauseAndCheck(progress);
        }
        long sequence = ledger.send();
        int partition = (int) (sequence % partitions.size());
        producer.send(ProducerRecord.of(load.topic(), value).withPartition(partition), (written, failure) -> {
            if (failure == null) {
                ledger.acknowledged(sequence, System.nanoTime());
            } else {
                ledger.failed(sequence, failure);
            }
        });
        checkProgress(progress);
    }

    private void pauseAndCheck(ProgressPrinter progress) {
        LockSupport.parkNanos(CHECK_INTERVAL_NS);
        checkProgress(progress);
    }

    private void checkProgress(ProgressPrinter progress) {
        if (readFailure != null) {
            throw readFailure;
        }
        long nowNs = System.nanoTime();
        if (progress.isDue(nowNs)) {
            progress.showRecords(ledger.acknowledgedCount(), nowNs);
        }
    }

    private void read() {
        try {
            while (!isOver) {
                List<ConsumerRecord> polled = consumer.poll(POLL);
                long nowNs = System.nanoTime();
                for (int i = 0; i < polled.size(); i++) {
                    ledger.read(polled.get(i).valueBuffer(), nowNs);
                }
            }
        } catch (RuntimeException e) {
            readFailure = e; // The thread that sends throws it.
        }
    }

    /** The outcomes of the records, after the run. */
    PerfLatencyTracker tracker() {
        return ledger;
    }
}
