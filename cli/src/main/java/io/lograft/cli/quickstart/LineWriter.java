package io.lograft.cli.quickstart;

import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.ConcurrentHistogram;

/** Writes lines as records with acks=all; each carries its number in a header. Used once, by one thread. */
final class LineWriter {
    /** Header with the number of the line in the file, from 0, in decimal. */
    static final String LINE_HEADER = "line";

    /** Lines are bytes in whatever character set their file has; this one has a character for each byte. */
    static final Charset CHARSET = StandardCharsets.ISO_8859_1;

    private static final int SIGNIFICANT_DIGITS = 3;

    private final ConcurrentHistogram latencyUs = new ConcurrentHistogram(SIGNIFICANT_DIGITS);
    private final AtomicReference<LograftException> firstFailure = new AtomicReference<>();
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
        long start = System.nanoTime();
        try (Producer producer = cluster.producer()) {
            for (int number = 0; number < lines.size(); number++) {
                if (number == lines.size() / 2) {
                    atHalf.run();
                }
                send(producer, topic, number, lines.get(number));
            }
            producer.flush();
        }
        tookMs = (System.nanoTime() - start) / 1_000_000;
        if (firstFailure.get() != null) {
            throw firstFailure.get();
        }
    }

    private void send(Producer producer, String topic, int number, String line) {
        byte[] mark = Integer.toString(number).getBytes(StandardCharsets.US_ASCII);
        byte[] key = keys.keyOf(line).map(LineWriter::bytes).orElse(null);
        ProducerRecord record = ProducerRecord.of(topic, key, bytes(line)).withHeader(LINE_HEADER, mark);
        long sentNs = System.nanoTime();
        producer.send(record, (written, failure) -> {
            if (failure != null) {
                firstFailure.compareAndSet(null, failure);
            }
            latencyUs.recordValue((System.nanoTime() - sentNs) / 1000);
            progress.step();
        });
    }

    private static byte[] bytes(String text) {
        return text.getBytes(CHARSET);
    }

    long tookMs() {
        return tookMs;
    }

    Outcome.Latency latency() {
        return new Outcome.Latency(
                latencyUs.getValueAtPercentile(50), latencyUs.getValueAtPercentile(99), latencyUs.getMaxValue());
    }
}
