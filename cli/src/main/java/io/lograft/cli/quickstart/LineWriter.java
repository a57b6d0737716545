package io.lograft.cli.quickstart;

import io.lograft.cli.Progress;
import io.lograft.cli.load.AckTally;
import io.lograft.cli.load.Pacer;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Writes lines as records with acks=all; each carries its number in a header. Used once, by one thread. */
final class LineWriter {
    /** Header with the number of the line in the file, from 0, in decimal. */
    static final String LINE_HEADER = "line";

    /** Lines are bytes in whatever character set their file has; this one has a character for each byte. */
    static final Charset CHARSET = StandardCharsets.ISO_8859_1;

    private final AckTally acks = new AckTally();

    private final LineKeys keys;
    private final Progress progress;
    private long tookMs;

    LineWriter(LineKeys keys, Progress progress) {
        this.keys = keys;
        this.progress = progress;
    }

    /**
     * Writes all lines, and returns once all are acknowledged; throws the first failure.
     *
     * @param atHalf run by this thread when half of the lines have been sent
     */
    void write(Lograft cluster, String topic, List<String> lines, Runnable atHalf) {
        long startNs = System.nanoTime();
        Iterator<String> left = lines.iterator();
        try (Producer producer = cluster.producer()) {
            new Pacer(startNs, 0).run(lines.size(), () -> bytes(left.next()), (number, value, dueNs, nowNs) -> {
                if (number == lines.size() / 2) {
                    atHalf.run();
                }
                byte[] mark = Long.toString(number).getBytes(StandardCharsets.US_ASCII);
                byte[] key = keys.keyOf(lines.get((int) number))
                        .map(LineWriter::bytes)
                        .orElse(null);
                producer.send(
                        ProducerRecord.of(topic, key, value).withHeader(LINE_HEADER, mark),
                        (written, failure) -> answered(dueNs, failure));
            });
            producer.flush();
        }
        tookMs = (System.nanoTime() - startNs) / 1_000_000;
        if (acks.failedCount() > 0) {
            throw acks.firstFailure();
        }
    }

    private synchronized void answered(long dueNs, LograftException failure) {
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

    Outcome.Latency latency() {
        Histogram latencyUs = acks.latenciesUs();
        return new Outcome.Latency(
                latencyUs.getValueAtPercentile(50), latencyUs.getValueAtPercentile(99), latencyUs.getMaxValue());
    }
}
