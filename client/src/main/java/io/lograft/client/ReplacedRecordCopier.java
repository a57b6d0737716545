package io.lograft.client;

import io.lograft.client.RestoreAdmin.CopiedRecords;
import io.lograft.client.RestoreAdmin.RefusedRecord;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.record.Compression;
import io.lograft.record.RecordHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Appends the committed records of a replaced topic to the restored topic that has taken its name. For one thread.
 *
 * <p>The brokers store the progress, so the process may die at any time. A group with the replaced topic's name commits
 * each offset once the records before it are acknowledged. Records beyond that offset may have been written too. They
 * are sent again by a named producer whose sequences follow their offsets, so the leaders drop them. That needs each
 * record to go to the same partition again, so the group also stores the partition counts and the hash of the first attempt.
 */
final class ReplacedRecordCopier {
    private static final Duration POLL_TIME = Duration.ofMillis(200);

    /** A transaction with the default timeout is aborted well within this time. */
    private static final Duration STALL_TIME = Duration.ofMinutes(2);

    private static final ConsumerOptions READING =
            ConsumerOptions.builder().autoCommit(Duration.ZERO).build();

    /** The metadata of a committed offset, which counts the records before it. */
    private static final Pattern COUNTS = Pattern.compile("copied (\\d{1,18}), refused (\\d{1,18})(.*)");

    private static final Pattern REFUSAL = Pattern.compile(", (\\w+) at (\\d{1,18})");
    private static final Pattern MAPPING = Pattern.compile(", from (\\d{1,9}) to (\\d{1,9}) partitions( by (\\w+))?");
    private static final String NO_HASH = "NONE";
    private static final int NAMED_REFUSALS_MAX = 10;
    private static final int PASSES_MAX = 5;

    /** A record may fit {@code max.message.bytes} only when it is compressed. Every client can read gzip. */
    private static final ProducerOptions WRITING =
            ProducerOptions.builder().compression(Compression.GZIP).build();

    private static final CopiedRecords NONE = new CopiedRecords(0, 0, List.of());

    /** The errors that are about a record's own content. Any other error ends the copy. */
    private static final Set<ErrorCode> CONTENT_ERRORS =
            Set.of(ErrorCode.RECORD_TOO_LARGE, ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_TIMESTAMP);

    /**
     * The partition counts of the replaced and the restored topic when the copy began.
     *
     * @param hash empty while it is not known
     */
    private record PartitionMapping(int sourceCount, int targetCount, Optional<KeyHash> hash) {
        boolean movesKeys() {
            return sourceCount != targetCount && targetCount > 1;
        }

        /** A topic that a client has created often has another partition count. A key then chooses its partition again. */
        int targetOf(ConsumerRecord record) {
            if (!movesKeys() || !record.hasKey()) {
                return record.partition() % targetCount;
            }
            return hash.orElseThrow(
                            () -> new LograftException(
                                    ErrorCode.INVALID_CONFIG,
                                    "the restored records do not show which hash chooses the partition of a key, so you have to name it"))
                    .partitionOf(record.key(), targetCount);
        }
    }

    private final Session session;
    private final Consumer reader;
    private final List<TopicPartition> sources;
    private final String restored;
    private final List<TopicPartition> targets;
    private final Optional<KeyHash> chosenHash;

    private ReplacedRecordCopier(
            Session session, Consumer reader, String replaced, String restored, Optional<KeyHash> chosenHash) {
        this.session = session;
        this.reader = reader;
        // Metadata that have the replaced topic's new name also have the restored topic under its former one.
        this.sources = reader.partitionsOf(replaced);
        this.restored = restored;
        this.targets = reader.partitionsOf(restored);
        this.chosenHash = chosenHash;
    }

    static CopiedRecords copy(
            Session session, Duration requestTimeout, String replaced, String restored, Optional<KeyHash> hash) {
        try (Consumer reader = new Consumer(session, replaced, READING, requestTimeout, ReadMemory.UNBOUNDED)) {
            ReplacedRecordCopier copier = new ReplacedRecordCopier(session, reader, replaced, restored, hash);
            Admin admin = new Admin(session, requestTimeout);
            Map<Integer, Long> ends = logEnds(admin, replaced, requestTimeout);
            // The replaced topic is read-only, but a leader may have learned of that late.
            for (int pass = 0; pass < PASSES_MAX; pass++) {
                CopiedRecords total = copier.copyUpTo(ends);
                Map<Integer, Long> copiedEnds = ends;
                ends = logEnds(admin, replaced, requestTimeout);
                if (ends.equals(copiedEnds)) {
                    return total;
                }
            }
            throw new LograftException(ErrorCode.UNAVAILABLE, "topic " + replaced + " still gets records");
        }
    }

    /** Returns the leaders' log end offsets, because acknowledged records may lie above the high watermarks. */
    private static Map<Integer, Long> logEnds(Admin admin, String topic, Duration timeout) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return admin.describeTopic(topic).partitions().stream()
                        .collect(Collectors.toMap(TopicDescription.Partition::number, ReplacedRecordCopier::logEnd));
            } catch (LograftException failure) {
                // The broker that answers may not have heard of the new name yet.
                boolean mayPass = failure.code() == ErrorCode.UNAVAILABLE || failure.code() == ErrorCode.UNKNOWN_TOPIC;
                if (!mayPass || System.nanoTime() - deadlineNs >= 0) {
                    throw failure;
                }
                LockSupport.parkNanos(POLL_TIME.toNanos());
            }
        }
    }

    private static long logEnd(TopicDescription.Partition partition) {
        return partition
                .log()
                .orElseThrow(() -> new LograftException(
                        ErrorCode.UNAVAILABLE, "the leader of partition " + partition.number() + " does not answer"))
                .logEnd();
    }

    private CopiedRecords copyUpTo(Map<Integer, Long> ends) {
        if (ends.values().stream().allMatch(endOffset -> endOffset == 0)) {
            return NONE;
        }
        PartitionMapping mapping = storeMapping();
        CopiedRecords total = NONE;
        for (TopicPartition source : sources) {
            long endOffset = ends.get(source.partition());
            total = endOffset == 0 ? total : sum(total, copyPartition(source, endOffset, mapping));
        }
        return total;
    }

    /** Returns the stored mapping, or else the present one. Afterwards every source partition has it committed. */
    private PartitionMapping storeMapping() {
        Map<TopicPartition, OffsetAndMetadata> committed = reader.committed(Set.copyOf(sources));
        PartitionMapping mapping = withHash(sources.stream()
                .flatMap(source -> mappingOf(committed.get(source)).stream())
                .max(Comparator.comparing(stored -> stored.hash().isPresent()))
                .orElseGet(() -> new PartitionMapping(sources.size(), targets.size(), Optional.empty())));
        Map<TopicPartition, OffsetAndMetadata> missing = new HashMap<>();
        reader.assign(sources);
        for (TopicPartition source : sources) {
            if (!mappingOf(committed.get(source)).equals(Optional.of(mapping))) {
                String metadata = metadataOf(countsOf(source, committed.get(source)), mapping);
                missing.put(source, new OffsetAndMetadata(reader.position(source), -1, metadata));
            }
        }
        if (!missing.isEmpty()) {
            reader.commit(missing);
        }
        return mapping;
    }

    /** A stored hash stays, because records may have been copied with it. */
    private PartitionMapping withHash(PartitionMapping mapping) {
        Optional<KeyHash> hash = mapping.hash()
                .or(() -> mapping.movesKeys() ? chosenHash : Optional.of(KeyHash.MURMUR2))
                .or(() -> KeyHashDetector.detect(reader, targets.subList(0, mapping.targetCount())));
        return new PartitionMapping(mapping.sourceCount(), mapping.targetCount(), hash);
    }

    /** Up to 0.6.0 no hash was stored, because it was always murmur2. */
    private static Optional<PartitionMapping> mappingOf(OffsetAndMetadata committed) {
        return MAPPING.matcher(committed == null ? "" : committed.metadata())
                .results()
                .findFirst()
                .map(found -> new PartitionMapping(
                        Integer.parseInt(found.group(1)),
                        Integer.parseInt(found.group(2)),
                        Stream.of(KeyHash.values())
                                .filter(hash -> found.group(4) == null
                                        ? hash == KeyHash.MURMUR2
                                        : hash.name().equals(found.group(4)))
                                .findFirst()));
    }

    private CopiedRecords copyPartition(TopicPartition source, long endOffset, PartitionMapping mapping) {
        CopiedRecords counts = countsOf(source, reader.committed(Set.of(source)).get(source));
        reader.assign(source);
        String producerName = source.topic() + "-" + source.partition();
        try (NamedProducer writer = new NamedProducer(session, producerName, WRITING)) {
            for (long position = reader.position(source); position < endOffset; position = reader.position(source)) {
                counts = sum(counts, write(writer, readFrom(source, position), mapping));
                String metadata = metadataOf(counts, mapping);
                reader.commit(Map.of(source, new OffsetAndMetadata(reader.position(source), -1, metadata)));
            }
        }
        return counts;
    }

    private static String metadataOf(CopiedRecords counts, PartitionMapping mapping) {
        return "copied " + counts.copiedCount() + ", refused " + counts.refusedCount()
                + counts.firstRefused().stream()
                        .map(refused -> ", " + refused.error() + " at " + refused.offset())
                        .collect(Collectors.joining())
                + ", from " + mapping.sourceCount() + " to " + mapping.targetCount() + " partitions by "
                + mapping.hash().map(KeyHash::name).orElse(NO_HASH);
    }

    private static CopiedRecords countsOf(TopicPartition source, OffsetAndMetadata committed) {
        Matcher counts = COUNTS.matcher(committed == null ? "" : committed.metadata());
        if (!counts.matches()) {
            return NONE;
        }
        List<RefusedRecord> refused = REFUSAL.matcher(counts.group(3))
                .results()
                .map(found -> new RefusedRecord(source.partition(), Long.parseLong(found.group(2)), found.group(1)))
                .toList();
        return new CopiedRecords(Long.parseLong(counts.group(1)), Long.parseLong(counts.group(2)), refused);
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
                        "offset " + position + " of " + source + " is in an open transaction, or is not replicated"));
    }

    /** A record that the restored topic refuses for its content is counted, so that it does not hold up the others. */
    private CopiedRecords write(NamedProducer writer, List<ConsumerRecord> records, PartitionMapping mapping) {
        List<CompletableFuture<RecordMetadata>> outcomes = new ArrayList<>();
        // All partitions are chosen first, so that a missing hash leaves no record on its way.
        List<ProducerRecord> copies =
                records.stream().map(record -> copyOf(record, mapping)).toList();
        for (int index = 0; index < records.size(); index++) {
            outcomes.add(writer.send(copies.get(index), records.get(index).offset() + 1));
        }
        List<RefusedRecord> refused = new ArrayList<>();
        for (int index = 0; index < records.size(); index++) {
            try {
                AdminCalls.join(outcomes.get(index));
            } catch (LograftException failure) {
                if (!CONTENT_ERRORS.contains(failure.code())) {
                    throw failure;
                }
                ConsumerRecord record = records.get(index);
                refused.add(new RefusedRecord(
                        record.partition(), record.offset(), failure.code().name()));
            }
        }
        return new CopiedRecords(records.size() - refused.size(), refused.size(), refused);
    }

    private ProducerRecord copyOf(ConsumerRecord record, PartitionMapping mapping) {
        ProducerRecord copy =
                ProducerRecord.of(restored, record.key(), record.value()).withPartition(mapping.targetOf(record));
        for (RecordHeader header : record.headers()) {
            copy = copy.withHeader(header.key(), header.value());
        }
        return record.timestampMs() < 0 ? copy : copy.withTimestamp(record.timestampMs());
    }

    private static CopiedRecords sum(CopiedRecords one, CopiedRecords other) {
        return new CopiedRecords(
                one.copiedCount() + other.copiedCount(),
                one.refusedCount() + other.refusedCount(),
                Stream.concat(one.firstRefused().stream(), other.firstRefused().stream())
                        .limit(NAMED_REFUSALS_MAX)
                        .toList());
    }
}
