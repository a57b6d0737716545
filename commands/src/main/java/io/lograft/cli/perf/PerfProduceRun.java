package io.lograft.cli.perf;

import io.lograft.cli.ProgressPrinter;
import io.lograft.cli.load.LoadTestAckStats;
import io.lograft.cli.load.LoadTestRateLimiter;
import io.lograft.client.LograftException;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.client.SendCallback;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * One run of {@code perf produce}: sends each record at its scheduled time, on the caller's thread. An instance cannot
 * be reused.
 */
final class PerfProduceRun {
    private static final int KEY_COUNT = 1 << 16;

    private final PerfProducerAdapter sink;
    private final String topic;
    private final PerfValueSource source;
    private final byte[][] keys;
    private final PerfProduceStats tally = new PerfProduceStats();
    private long bytes;

    /** With {@code isKeyed} the records have {@value #KEY_COUNT} keys in turn; else none. */
    PerfProduceRun(PerfProducerAdapter sink, String topic, PerfValueSource source, boolean isKeyed) {
        this.sink = sink;
        this.topic = topic;
        this.source = source;
        this.keys = isKeyed ? keys() : null;
    }

    private static byte[][] keys() {
        byte[][] keys = new byte[KEY_COUNT][];
        for (int i = 0; i < KEY_COUNT; i++) {
            keys[i] = ("key-" + i).getBytes(StandardCharsets.US_ASCII);
        }
        return keys;
    }

    /**
     * Sends up to {@code recordsMax} records, or as many as there are, and waits until all are acknowledged or failed.
     * Stops early if the topic is deleted, because each further record would wait seconds for it. Returns the seconds
     * from the first one due to the last acknowledgement.
     */
    double run(long recordsMax, double recordsPerSecond, ProgressPrinter progress) throws IOException {
        long startNs = System.nanoTime();
        LoadTestAckStats acks = tally.acks();
        LoadTestRateLimiter.Values<IOException> values = () -> tally.isTopicDeleted() ? null : source.next();
        new LoadTestRateLimiter(startNs, recordsPerSecond).run(recordsMax, values, (number, value, dueNs, nowNs) -> {
            send(number, value, dueNs);
            if (progress.isDue(nowNs)) {
                progress.showRecords(acks.acknowledgedCount(), nowNs);
            }
        });
        sink.flush();
        long endNs = acks.acknowledgedCount() == 0 ? System.nanoTime() : acks.lastAcknowledgedNs();
        progress.showRecords(acks.acknowledgedCount(), System.nanoTime());
        return (endNs - startNs) / 1e9;
    }

    private void send(long number, byte[] value, long dueNs) {
        byte[] key = keys == null ? null : keys[(int) (number & (KEY_COUNT - 1))];
        bytes += value.length + (key == null ? 0 : key.length);
        sink.send(ProducerRecord.of(topic, key, value), new Sent(tally, dueNs));
    }

    /** The send callback. It is not a lambda, which the C1 compiler allocates through a call into the JVM. */
    private record Sent(PerfProduceStats tally, long dueNs) implements SendCallback {
        @Override
        public void onCompletion(RecordMetadata written, LograftException failure) {
            if (failure == null) {
                tally.acknowledged(written, dueNs);
            } else {
                tally.failed(failure);
            }
        }
    }

    PerfProduceStats tally() {
        return tally;
    }

    /** Bytes of keys and values sent. */
    long bytes() {
        return bytes;
    }
}
