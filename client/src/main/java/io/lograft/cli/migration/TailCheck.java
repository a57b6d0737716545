package io.lograft.cli.migration;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Tells whether the records of a partition came from this Kafka: the last one below its end has to be the same, with
 * its offset, and nothing may follow it. For one thread.
 */
final class TailCheck {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);

    private final Consumer consumer;

    TailCheck(Consumer consumer) {
        this.consumer = consumer;
    }

    /**
     * True where the log from {@code logStart} to {@code end}, or up to the source's end, is an import of the source.
     */
    boolean isSame(TopicPartition partition, PartitionSource source, long logStart, long end) throws IOException {
        long limit = Math.min(end, source.endOffset());
        DecodedRecord expected = lastBelow(limit, source);
        long from = expected == null ? logStart : Math.max(logStart, expected.offset());
        consumer.assign(partition);
        consumer.seek(partition, from);
        long deadlineNs = System.nanoTime() + PATIENCE_NS;
        boolean isFound = expected == null || expected.offset() < logStart;
        while (consumer.position(partition) < limit) {
            for (ConsumerRecord record : consumer.poll(POLL)) {
                if (record.offset() < limit) {
                    if (isFound || !isSame(expected, record)) {
                        return false;
                    }
                    isFound = true;
                }
            }
            if (System.nanoTime() > deadlineNs) {
                throw new LograftException(
                        ErrorCode.REQUEST_TIMED_OUT, "the end of " + partition + " could not be read in time");
            }
        }
        return isFound;
    }

    private static boolean isSame(DecodedRecord expected, ConsumerRecord record) {
        return record.offset() == expected.offset()
                && record.timestampMs() == expected.timestampMs()
                && Arrays.equals(record.key(), expected.key())
                && Arrays.equals(record.value(), expected.value());
    }

    /** The last record that consumers see below an offset; null where there is none. */
    private static DecodedRecord lastBelow(long limit, PartitionSource source) throws IOException {
        DecodedRecord last = null;
        // Most often the last part of the log has it; where that holds none, all of it is read.
        for (long from : List.of(Math.max(0, limit - 1_000), 0L)) {
            try (PartitionSource.Reader reader = source.read(from, true)) {
                for (RecordBatch batch = reader.next();
                        batch != null && batch.baseOffset() < limit;
                        batch = reader.next()) {
                    DecodedRecord found = source.isVisible(batch) ? lastBelow(limit, batch) : null;
                    last = found == null ? last : found;
                }
            }
            if (last != null) {
                return last;
            }
        }
        return null;
    }

    private static DecodedRecord lastBelow(long limit, RecordBatch batch) {
        DecodedRecord last = null;
        RecordCursor records = batch.records();
        while (records.advance() && records.record().offset() < limit) {
            last = records.record();
        }
        return last;
    }
}
