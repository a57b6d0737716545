package io.lograft.cli.quickstart;

import io.lograft.cli.ProgressPrinter;
import io.lograft.cli.load.LoadTestAckStats;
import io.lograft.cli.load.LoadTestRateLimiter;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Produces the lines of the quickstart demo's file with acks=all, each with its line number in a header. An instance
 * serves one run, and is not thread-safe.
 */
final class QuickstartProducer {
    /** Header with the number of the line in the file, from 0, in decimal. */
    static final String LINE_HEADER = "line";

    /** Lines are bytes in whatever character set their file has; this one has a character for each byte. */
    static final Charset CHARSET = StandardCharsets.ISO_8859_1;

    /** The lines are spread over this time. Sent at once, they would show how long a backlog takes, not a record. */
    private static final double SECONDS = 10;

    private static final double LINES_PER_SECOND_MIN = 400;

    private final LoadTestAckStats beforeKill = new LoadTestAckStats();
    private final LoadTestAckStats fromKillOn = new LoadTestAckStats();

    private final String topic;
    private final List<String> lines;
    private final QuickstartKeyExtractor keys;
    private final ProgressPrinter progress;
    private long tookMs;

    QuickstartProducer(String topic, List<String> lines, QuickstartKeyExtractor keys, ProgressPrinter progress) {
        this.topic = topic;
        this.lines = lines;
        this.keys = keys;
        this.progress = progress;
    }

    /**
     * Writes all lines at a steady rate, and returns once all are acknowledged; throws the first failure.
     *
     * @param kill run by this thread when two thirds of the lines are acknowledged; it must not wait
     */
    void write(Lograft cluster, Runnable kill) {
        long startNs = System.nanoTime();
        int killAt = lines.size() * 2 / 3;
        try (Producer producer = cluster.producer()) {
            write(producer, 0, killAt, beforeKill);
            kill.run();
            write(producer, killAt, lines.size(), fromKillOn);
        }
        tookMs = (System.nanoTime() - startNs) / 1_000_000;
    }

    private void write(Producer producer, int from, int to, LoadTestAckStats acks) {
        Iterator<String> left = lines.listIterator(from);
        LoadTestRateLimiter pacer =
                new LoadTestRateLimiter(System.nanoTime(), Math.max(LINES_PER_SECOND_MIN, lines.size() / SECONDS));
        pacer.run(to - from, () -> bytes(left.next()), (count, value, dueNs, nowNs) -> {
            int number = from + (int) count;
            byte[] mark = Integer.toString(number).getBytes(StandardCharsets.US_ASCII);
            byte[] key =
                    keys.keyOf(lines.get(number)).map(QuickstartProducer::bytes).orElse(null);
            producer.send(
                    ProducerRecord.of(topic, key, value).withHeader(LINE_HEADER, mark),
                    (written, failure) -> onCompletion(acks, dueNs, failure));
        });
        producer.flush();
        if (acks.failedCount() > 0) {
            throw acks.firstFailure();
        }
    }

    private synchronized void onCompletion(LoadTestAckStats acks, long dueNs, LograftException failure) {
        if (failure == null) {
            acks.acknowledged(dueNs, System.nanoTime());
        } else {
            acks.failed(failure);
        }
        progress.step();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(CHARSET);
    }

    long tookMs() {
        return tookMs;
    }

    synchronized QuickstartResult.Latencies latencies() {
        Histogram all = new Histogram(beforeKill.latenciesUs().getNumberOfSignificantValueDigits());
        all.add(beforeKill.latenciesUs());
        all.add(fromKillOn.latenciesUs());
        return new QuickstartResult.Latencies(
                latency(beforeKill.latenciesUs()), latency(fromKillOn.latenciesUs()), latency(all));
    }

    private static QuickstartResult.Latency latency(Histogram latencyUs) {
        return new QuickstartResult.Latency(
                latencyUs.getTotalCount(),
                latencyUs.getValueAtPercentile(50),
                latencyUs.getValueAtPercentile(99),
                latencyUs.getMaxValue());
    }
}
