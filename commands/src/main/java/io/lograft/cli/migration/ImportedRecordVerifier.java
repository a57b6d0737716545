package io.lograft.cli.migration;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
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
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Verifies, record by record, that an imported partition matches its source in Kafka's log files. {@code kafka import}
 * does this before it resumes an import. The partition's end offset alone is not enough, because another producer may
 * have written the existing records.
 */
final class ImportedRecordVerifier {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long READ_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private final Lograft cluster;
    private final TopicPartition partition;
    private final ImportSourcePartition source;

    /** Whether records that were imported may be gone since. */
    enum Gaps {
        NONE,
        BY_COMPACTION
    }

    ImportedRecordVerifier(Lograft cluster, TopicPartition partition, ImportSourcePartition source) {
        this.cluster = cluster;
        this.partition = partition;
        this.source = source;
    }

    /**
     * Returns the first offset in {@code [from, to)} at which the partition differs from the source. A record that the
     * source lacks is no difference if an imported one follows it, because Kafka may have run again and deleted it.
     */
    OptionalLong firstDifference(long from, long to, Gaps gaps) throws IOException {
        OptionalLong foreign = OptionalLong.empty();
        try (Consumer consumer = cluster.consumer();
                SourceRecords expected = new SourceRecords(from)) {
            startAt(consumer, from);
            while (consumer.position(partition) < to) {
                for (ConsumerRecord record : nextRecords(consumer)) {
                    if (record.offset() >= to) {
                        break;
                    }
                    if (gaps == Gaps.BY_COMPACTION) {
                        expected.skipTo(record.offset());
                    }
                    if (expected.offset() > record.offset()) {
                        foreign = foreign.isPresent() ? foreign : OptionalLong.of(record.offset());
                    } else if (isSame(expected.record, record)) {
                        foreign = OptionalLong.empty();
                        expected.skipTo(record.offset() + 1);
                    } else {
                        return OptionalLong.of(foreign.orElse(expected.offset()));
                    }
                }
            }
            boolean isRestMissing = gaps == Gaps.NONE && expected.offset() < to;
            return foreign.isEmpty() && isRestMissing ? OptionalLong.of(expected.offset()) : foreign;
        }
    }

    /**
     * Returns true if the partition begins with a record before offset {@code to} that the source's files lack. An import
     * writes whole batches, so it may itself have written records that are before the source's start.
     */
    boolean beginsWithOlderRecord(long start, long to) throws IOException {
        try (Consumer consumer = cluster.consumer();
                SourceRecords inFiles = new SourceRecords(start)) {
            startAt(consumer, start);
            while (consumer.position(partition) < to) {
                List<ConsumerRecord> records = nextRecords(consumer);
                if (!records.isEmpty()) {
                    return records.getFirst().offset() < Math.min(to, inFiles.offset());
                }
            }
            return false;
        }
    }

    private void startAt(Consumer consumer, long offset) {
        consumer.assign(partition);
        consumer.seek(partition, offset);
    }

    /** Polls until the position has moved. The list is empty if it has only passed offsets without a record. */
    private List<ConsumerRecord> nextRecords(Consumer consumer) {
        long position = consumer.position(partition);
        long deadlineNs = System.nanoTime() + READ_TIMEOUT_NS;
        while (System.nanoTime() - deadlineNs < 0) {
            List<ConsumerRecord> records = consumer.poll(POLL);
            if (consumer.position(partition) > position) {
                return records;
            }
        }
        throw new LograftException(
                ErrorCode.REQUEST_TIMED_OUT, "offset " + position + " of " + partition + " could not be read in time");
    }

    private static boolean isSame(DecodedRecord expected, ConsumerRecord record) {
        return record.offset() == expected.offset()
                && record.timestampMs() == expected.timestampMs()
                && Arrays.equals(record.key(), expected.key())
                && Arrays.equals(record.value(), expected.value())
                && record.headers().equals(expected.headers());
    }

    /** The records of the source that consumers see. */
    private final class SourceRecords implements AutoCloseable {
        private final ImportSourcePartition.Reader batches;
        private RecordCursor records;
        /** Null at the end. */
        private DecodedRecord record;

        private SourceRecords(long from) throws IOException {
            batches = source.read(Math.max(from, source.firstOffset()), true);
            record = next();
            skipTo(from);
        }

        private long offset() {
            return record == null ? Long.MAX_VALUE : record.offset();
        }

        private void skipTo(long offset) throws IOException {
            while (offset() < offset) {
                record = next();
            }
        }

        private DecodedRecord next() throws IOException {
            while (records == null || !records.advance()) {
                RecordBatch batch = batches.next();
                if (batch == null) {
                    return null;
                }
                records = source.isVisible(batch) ? batch.records() : null;
            }
            return records.record();
        }

        @Override
        public void close() throws IOException {
            batches.close();
        }
    }
}
