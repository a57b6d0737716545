package io.lograft.broker.console;

import io.lograft.broker.console.RecordSearchWindows.Direction;
import io.lograft.broker.console.RecordSearchWindows.Range;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndTimestamp;
import io.lograft.client.OffsetReset;
import io.lograft.client.ReadMemory;
import io.lograft.client.TopicDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs one step of the web console's search through a topic, towards older or newer records, limited by hits, bytes and
 * time. The response has a cursor for the next step, so the broker keeps no state. The console follows new records by
 * repeating the same request. Each instance runs one step, on one thread.
 */
final class ConsoleRecordSearch {
    private static final int HITS_MAX = 100;
    private static final long BYTES_MAX = 64 << 20;
    private static final Pattern CURSOR_ENTRY = Pattern.compile("([0-9]{1,9})_([0-9]{1,18})");
    private static final Duration TIME_MAX = Duration.ofSeconds(2);
    /** A record keeps its whole batch in memory, up to 64 MiB once decompressed; so one is read at a time. */
    private static final ConsumerOptions READING = ConsumerOptions.builder()
            .offsetReset(OffsetReset.EARLIEST)
            .prefetchBytes(2 << 20)
            .partitionBytesMax(256 << 10)
            .pollRecordsMax(1)
            .build();

    /** The response to one step. The origin is where the step began, and the cursor is where it ended. */
    record ScanStep(
            List<ConsoleRecordView> records,
            String toward,
            String origin,
            String cursor,
            long span,
            long recordsRead,
            long bytesRead,
            long recordsLeft,
            long recordsBehind,
            long unsearchedCount,
            String obstacle,
            List<Integer> silentPartitions) {}

    private final ConsoleRequest request;
    private final ConsoleQueryParameters query;
    private final String topic;
    private final ReadMemory memory;
    private final RecordDecoder decoder;
    private final RecordSearchFilter filter;
    private final RecordSearchJsonFilter fields;
    private final Direction direction;
    /** The page asks for one record, with as much of it as can be shown. */
    private final boolean isSingleRecord;

    private long recordsRead;
    private long bytesRead;
    private long firstRecordNs;
    private long unsearchedCount;
    private String lastError = "";

    ConsoleRecordSearch(ConsoleRequest request, ReadMemory memory, RecordDecoder decoder) {
        this.request = request;
        this.query = request.query();
        this.topic = query.text("topic");
        this.memory = memory;
        this.decoder = decoder;
        this.filter = RecordSearchFilter.of(query);
        this.fields = RecordSearchJsonFilter.parse(query.text("where"));
        this.direction = switch (query.text("toward")) {
            case "older" -> Direction.OLDER;
            case "newer" -> Direction.NEWER;
            case "" ->
                query.text("from").isEmpty() && query.text("since").isEmpty() ? Direction.OLDER : Direction.NEWER;
            default -> throw new IllegalArgumentException("toward must be older or newer");
        };
        this.isSingleRecord = query.text("alone").equals("true");
    }

    ScanStep run() {
        List<Integer> silent = new ArrayList<>();
        Map<Integer, TopicDescription.Log> logs = logs(silent);
        try (Consumer consumer = request.cluster().consumerWithin(memory, Optional.empty(), READING)) {
            Map<Integer, Range> before = ranges(logs, consumer);
            int wanted = isSingleRecord ? 1 : Math.min(HITS_MAX, query.count("wanted", HITS_MAX));
            RecordSearchWindows<ConsoleRecordView> windows =
                    new RecordSearchWindows<>(direction, before, wanted, query.number("span", 0));
            read(consumer, windows);
            Map<Integer, Range> after = windows.after();
            Direction back = direction == Direction.OLDER ? Direction.NEWER : Direction.OLDER;
            return new ScanStep(
                    windows.hits(),
                    direction == Direction.OLDER ? "older" : "newer",
                    cursor(before),
                    cursor(after),
                    windows.nextSpan(usedPart()),
                    size(before, direction) - size(after, direction),
                    bytesRead,
                    size(after, direction),
                    size(before, back),
                    unsearchedCount,
                    lastError,
                    silent);
        }
    }

    private Map<Integer, TopicDescription.Log> logs(List<Integer> silent) {
        TopicDescription described = request.admin().describeTopic(topic);
        long only = query.number("partition", -1);
        if (only >= described.partitions().size()) {
            throw new IllegalArgumentException("topic " + topic + " has no partition " + only);
        }
        Map<Integer, TopicDescription.Log> logs = new TreeMap<>();
        described.partitions().stream()
                .filter(partition -> only < 0 || partition.number() == only)
                .forEach(partition -> partition
                        .log()
                        .ifPresentOrElse(
                                log -> logs.put(partition.number(), log), () -> silent.add(partition.number())));
        return logs;
    }

    private Map<Integer, Range> ranges(Map<Integer, TopicDescription.Log> logs, Consumer consumer) {
        boolean hasTime = filter.sinceMs() > 0 && !logs.isEmpty();
        Map<TopicPartition, OffsetAndTimestamp> atTime = hasTime
                ? consumer.offsetsForTimes(
                        logs.keySet().stream().collect(Collectors.toMap(this::named, partition -> filter.sinceMs())))
                : Map.of();
        Map<Integer, Long> offsets = cursorOffsets();
        long first = initialOffset();
        Map<Integer, Range> ranges = new TreeMap<>();
        logs.forEach((partition, log) -> {
            OffsetAndTimestamp found = atTime.get(named(partition));
            long start = !hasTime ? log.logStart() : found == null ? log.lastStableOffset() : found.offset();
            ranges.put(
                    partition,
                    new Range(start, offsets.getOrDefault(partition, first), log.lastStableOffset(), log.gaps()));
        });
        return ranges;
    }

    /** Parses the offsets at which the previous step ended, for the partitions whose leaders have responded so far. */
    private Map<Integer, Long> cursorOffsets() {
        return CURSOR_ENTRY
                .matcher(query.text("cursor"))
                .results()
                .collect(Collectors.toMap(
                        entry -> Integer.parseInt(entry.group(1)),
                        entry -> Long.parseLong(entry.group(2)),
                        Math::max,
                        TreeMap::new));
    }

    /**
     * Returns the start offset for a partition that the cursor lacks. The record at "from" is included in both
     * directions.
     */
    private long initialOffset() {
        return switch (query.text("from")) {
            case "end" -> Long.MAX_VALUE;
            case "" -> direction == Direction.OLDER ? Long.MAX_VALUE : 0;
            default -> Math.min(query.number("from"), Long.MAX_VALUE - 1) + (direction == Direction.OLDER ? 1 : 0);
        };
    }

    /** Encodes the cursor. A partition whose leader does not respond keeps its offset. */
    private String cursor(Map<Integer, Range> ranges) {
        Map<Integer, Long> offsets = cursorOffsets();
        ranges.forEach((partition, range) -> offsets.put(partition, range.cursor()));
        return offsets.entrySet().stream()
                .map(entry -> entry.getKey() + "_" + entry.getValue())
                .collect(Collectors.joining("."));
    }

    private void read(Consumer consumer, RecordSearchWindows<ConsoleRecordView> windows) {
        consumer.assign(windows.unread().keySet().stream().map(this::named).toList());
        windows.unread().forEach((partition, offset) -> consumer.seek(named(partition), offset));
        long deadlineNs = System.nanoTime() + TIME_MAX.toNanos();
        while (!windows.isDone() && bytesRead < BYTES_MAX && System.nanoTime() - deadlineNs < 0) {
            List<ConsumerRecord> records = poll(consumer);
            records.forEach(record -> take(record, windows));
            // Compaction leaves offsets without records, which only the position passes.
            for (int partition : records.isEmpty()
                    ? windows.unread().keySet()
                    : List.of(records.getFirst().partition())) {
                if (windows.move(partition, consumer.position(named(partition)))) {
                    consumer.pause(List.of(named(partition)));
                }
            }
        }
        // The other partitions are shown first. The step after their last record reports the failure.
        if (windows.after().equals(windows.before())) {
            windows.unread()
                    .keySet()
                    .forEach(partition -> consumer.readFailure(named(partition)).ifPresent(failure -> {
                        throw failure;
                    }));
        }
    }

    /** Polls once. A damaged range stays the partition's read failure, and must not hide the records that were found. */
    private static List<ConsumerRecord> poll(Consumer consumer) {
        try {
            return consumer.poll(Duration.ofMillis(100));
        } catch (LograftException failed) {
            if (failed.code() != ErrorCode.RECORDS_DAMAGED) {
                throw failed;
            }
            return List.of();
        }
    }

    private void take(ConsumerRecord record, RecordSearchWindows<ConsoleRecordView> windows) {
        if (!windows.includes(record.partition(), record.offset())) {
            return;
        }
        if (recordsRead++ == 0) {
            firstRecordNs = System.nanoTime();
        }
        bytesRead += Math.max(0, record.keySizeBytes()) + Math.max(0, record.valueSizeBytes());
        if (filter.matches(record) && hasFields(record)) {
            ConsoleRecordView.Limits limits =
                    isSingleRecord ? ConsoleRecordView.Limits.ALONE : ConsoleRecordView.Limits.IN_LIST;
            Optional<DeadLetterDetails> death = DeadLetterDetails.of(record.headers(), request::denial);
            windows.add(record.partition(), record.offset(), ConsoleRecordView.of(record, limits, decoder, death));
        }
    }

    private boolean hasFields(ConsumerRecord record) {
        RecordSearchJsonFilter.MatchResult result = fields.evaluate(
                new RecordSearchJsonFilter.Part(record.keyBuffer(), () -> decoder.key(record)),
                new RecordSearchJsonFilter.Part(record.valueBuffer(), () -> decoder.value(record)));
        if (!result.error().isEmpty()) {
            unsearchedCount++;
            lastError = result.error();
        }
        return result.isMatch();
    }

    /**
     * Returns the fraction of its byte or time limit that this step used. The wait for the first record is excluded,
     * because it does not depend on how much is read.
     */
    private double usedPart() {
        long readingNs = recordsRead == 0 ? 0 : System.nanoTime() - firstRecordNs;
        return Math.max((double) bytesRead / BYTES_MAX, (double) readingNs / TIME_MAX.toNanos());
    }

    private static long size(Map<Integer, Range> ranges, Direction direction) {
        return ranges.values().stream()
                .mapToLong(range -> range.size(direction))
                .sum();
    }

    private TopicPartition named(int partition) {
        return new TopicPartition(topic, partition);
    }
}
