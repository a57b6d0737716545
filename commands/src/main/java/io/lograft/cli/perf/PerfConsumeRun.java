package io.lograft.cli.perf;

import io.lograft.cli.ProgressPrinter;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * One run of {@code perf consume}. It reads a topic from the beginning on the caller's thread, and verifies the offsets
 * and, optionally, the values. An instance cannot be reused.
 */
final class PerfConsumeRun {
    private static final Duration POLL = Duration.ofMillis(100);

    private final Consumer consumer;
    private final PerfOffsetContinuityVerifier offsets;
    private final PerfPayloadVerifier payloads;
    private final long expected;
    private final boolean isWhole;
    private long records;
    private long bytes;
    private double firstRecordSeconds;

    /**
     * Begins to read all partitions.
     *
     * @param recordsMax how many to read; 0: those that are there now
     */
    PerfConsumeRun(Consumer consumer, String topic, long recordsMax, boolean isVerifying) {
        this.consumer = consumer;
        List<TopicPartition> partitions = consumer.partitionsOf(topic);
        Map<TopicPartition, Long> begins = consumer.beginningOffsets(partitions);
        long present = consumer.endOffsets(partitions).entrySet().stream()
                .mapToLong(end -> end.getValue() - begins.get(end.getKey()))
                .sum();
        long[] first = new long[partitions.size()];
        begins.forEach((partition, offset) -> first[partition.partition()] = offset);
        this.expected = recordsMax > 0 ? recordsMax : present;
        this.isWhole = expected >= present;
        this.offsets = new PerfOffsetContinuityVerifier(first);
        this.payloads = isVerifying ? new PerfPayloadVerifier() : null;
    }

    /**
     * Reads until all that is expected was read, or nothing came for the time given. Returns the seconds from the start
     * to the last record.
     */
    double run(String topic, Duration idleMax, ProgressPrinter progress) {
        long startNs = System.nanoTime();
        long lastNs = startNs;
        consumer.assign(consumer.partitionsOf(topic));
        consumer.seekToBeginning();
        while (records < expected) {
            List<ConsumerRecord> polled = consumer.poll(POLL);
            for (int i = 0; i < polled.size(); i++) {
                read(polled.get(i));
            }
            long nowNs = System.nanoTime();
            if (!polled.isEmpty()) {
                firstRecordSeconds = lastNs == startNs ? (nowNs - startNs) / 1e9 : firstRecordSeconds;
                lastNs = nowNs;
            } else if (nowNs - lastNs > idleMax.toNanos()) {
                break;
            }
            if (progress.isDue(nowNs)) {
                progress.showRecords(records, nowNs);
            }
        }
        progress.showRecords(records, System.nanoTime());
        return (lastNs - startNs) / 1e9;
    }

    private void read(ConsumerRecord record) {
        records++;
        bytes += Math.max(0, record.keySizeBytes()) + Math.max(0, record.valueSizeBytes());
        offsets.read(record.partition(), record.offset());
        if (payloads != null) {
            payloads.read(record.partition(), record.valueBuffer());
        }
    }

    boolean isComplete() {
        return records >= expected;
    }

    long expected() {
        return expected;
    }

    long records() {
        return records;
    }

    long bytes() {
        return bytes;
    }

    double firstRecordSeconds() {
        return firstRecordSeconds;
    }

    PerfOffsetContinuityVerifier offsets() {
        return offsets;
    }

    /** Returns the verifier of record values, or null if values are not verified. */
    PerfPayloadVerifier payloads() {
        return payloads;
    }

    /** Returns true if all records read passed verification and, if the whole topic was read, no record is missing. */
    boolean isClean() {
        boolean hasGoodOffsets = offsets.skipped() == 0 && offsets.repeated() == 0;
        boolean hasGoodValues = payloads == null || (payloads.isClean() && (!isWhole || payloads.missing() == 0));
        return hasGoodOffsets && hasGoodValues;
    }
}
