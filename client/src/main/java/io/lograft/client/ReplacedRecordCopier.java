package io.lograft.client;

import io.lograft.client.RestoreAdmin.CopiedRecords;
import io.lograft.client.core.produce.NamedProducerFailureTracker;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Appends the committed records of a replaced topic to the restored topic that has taken its name. For one thread.
 *
 * <p>The brokers store the progress, so the process may die at any time. A group with the replaced topic's name commits
 * each offset once the records before it are acknowledged. Records beyond that offset may have been written too. They
 * are sent again by a named producer whose sequences follow their offsets, so the leaders drop them.
 */
final class ReplacedRecordCopier {
    private static final Duration POLL_TIME = Duration.ofMillis(200);

    /** A transaction with the default timeout is aborted well within this time. */
    private static final Duration STALL_TIME = Duration.ofMinutes(2);

    private static final ConsumerOptions READING =
            ConsumerOptions.builder().autoCommit(Duration.ZERO).build();

    /** The metadata of a committed offset, which counts the records before it. */
    private static final Pattern COUNTS = Pattern.compile("copied (\\d{1,18}), refused (\\d{1,18})");

    private static final CopiedRecords NONE = new CopiedRecords(0, 0);

    private final Session session;
    private final Consumer reader;
    private final List<TopicPartition> sources;
    private final String restored;
    private final int restoredPartitionCount;

    private ReplacedRecordCopier(Session session, Consumer reader, String replaced, String restored) {
        this.session = session;
        this.reader = reader;
        // Metadata that have the replaced topic's new name also have the restored topic under its former one.
        this.sources = reader.partitionsOf(replaced);
        this.restored = restored;
        this.restoredPartitionCount = reader.partitionsOf(restored).size();
    }

    static CopiedRecords copy(Session session, Duration requestTimeout, String replaced, String restored) {
        try (Consumer reader = new Consumer(session, replaced, READING, requestTimeout, ReadMemory.UNBOUNDED)) {
            ReplacedRecordCopier copier = new ReplacedRecordCopier(session, reader, replaced, restored);
            // The replaced topic is read-only, so only transaction markers can follow these offsets.
            Map<TopicPartition, Long> ends =
                    new Admin(session, requestTimeout).endOffsets(copier.sources, Isolation.UNCOMMITTED);
            CopiedRecords total = NONE;
            for (TopicPartition source : copier.sources) {
                total = ends.get(source) == 0 ? total : sum(total, copier.copyPartition(source, ends.get(source)));
            }
            return total;
        }
    }

    private CopiedRecords copyPartition(TopicPartition source, long endOffset) {
        CopiedRecords counts = countsOf(reader.committed(Set.of(source)).get(source));
        reader.assign(source);
        String producerName = source.topic() + "-" + source.partition();
        try (NamedProducer writer = new NamedProducer(session, producerName, ProducerOptions.defaults())) {
            for (long position = reader.position(source); position < endOffset; position = reader.position(source)) {
                counts = sum(counts, write(writer, readFrom(source, position)));
                String metadata = "copied " + counts.copiedCount() + ", refused " + counts.refusedCount();
                reader.commit(Map.of(source, new OffsetAndMetadata(reader.position(source), -1, metadata)));
            }
        }
        return counts;
    }

    private static CopiedRecords countsOf(OffsetAndMetadata committed) {
        Matcher counts = COUNTS.matcher(committed == null ? "" : committed.metadata());
        return counts.matches()
                ? new CopiedRecords(Long.parseLong(counts.group(1)), Long.parseLong(counts.group(2)))
                : NONE;
    }

    /** Waits until the reader has passed this position. The result is empty if it has passed only aborted records. */
    private List<ConsumerRecord> readFrom(TopicPartition source, long position) {
        long deadlineNs = System.nanoTime() + STALL_TIME.toNanos();
        while (System.nanoTime() - deadlineNs < 0) {
            List<ConsumerRecord> records = reader.poll(POLL_TIME);
            if (!records.isEmpty() || reader.position(source) > position) {
                return records;
            }
        }
        throw reader.readFailure(source)
                .orElseGet(() -> new LograftException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "a transaction is still open in " + source + ", at offset " + position));
    }

    /** A record that the restored topic refuses for its content is counted, so that it does not hold up the others. */
    private CopiedRecords write(NamedProducer writer, List<ConsumerRecord> records) {
        List<CompletableFuture<RecordMetadata>> outcomes = new ArrayList<>();
        records.forEach(record -> outcomes.add(writer.send(copyOf(record), record.offset() + 1)));
        long refusedCount = 0;
        for (CompletableFuture<RecordMetadata> outcome : outcomes) {
            try {
                AdminCalls.join(outcome);
            } catch (LograftException failure) {
                if (NamedProducerFailureTracker.blocksLaterRecords(failure.code())) {
                    throw failure;
                }
                refusedCount++;
            }
        }
        return new CopiedRecords(records.size() - refusedCount, refusedCount);
    }

    /** A topic that a client has created often has another partition count. A key then chooses its partition again. */
    private ProducerRecord copyOf(ConsumerRecord record) {
        ProducerRecord copy = ProducerRecord.of(restored, record.key(), record.value());
        if (sources.size() == restoredPartitionCount || !record.hasKey()) {
            copy = copy.withPartition(record.partition() % restoredPartitionCount);
        }
        for (RecordHeader header : record.headers()) {
            copy = copy.withHeader(header.key(), header.value());
        }
        return record.timestampMs() < 0 ? copy : copy.withTimestamp(record.timestampMs());
    }

    private static CopiedRecords sum(CopiedRecords one, CopiedRecords other) {
        return new CopiedRecords(one.copiedCount() + other.copiedCount(), one.refusedCount() + other.refusedCount());
    }
}
