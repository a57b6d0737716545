package io.lograft.broker.console;

import io.lograft.broker.report.Json;
import io.lograft.broker.schema.RecordDecoder;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LastRecords;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetAndTimestamp;
import io.lograft.client.OffsetReset;
import io.lograft.client.ReadMemory;
import io.lograft.client.TopicDescription;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One step of a search through a topic, up to a number of hits, bytes or seconds. The answer has a cursor from which
 * the next step goes on, so the broker keeps nothing between steps; the live tail is the same, asked again and again.
 * For one thread, once.
 */
final class RecordScan {
    private static final int HITS_MAX = 100;
    private static final long BYTES_MAX = 64 << 20;
    private static final Pattern PLACE = Pattern.compile("([0-9]{1,9})_([0-9]{1,18})");
    private static final Duration TIME_MAX = Duration.ofSeconds(2);
    /** A record keeps its whole batch in memory, up to 64 MiB once decompressed; so one is read at a time. */
    private static final ConsumerOptions READING = ConsumerOptions.builder()
            .offsetReset(OffsetReset.EARLIEST)
            .prefetchBytes(2 << 20)
            .partitionBytesMax(256 << 10)
            .pollRecordsMax(1)
            .build();

    private final Lograft cluster;
    private final Query query;
    private final ReadMemory memory;
    private final RecordDecoder decoder;
    private final RecordFilter filter;
    /** The page asks for one record, with as much of it as can be shown. */
    private final boolean isAlone;

    private final Map<TopicPartition, TopicDescription.Log> logs = new TreeMap<>();
    private final Map<TopicPartition, Long> next = new TreeMap<>();
    private final List<Map<String, Object>> hits = new ArrayList<>();
    private long recordsRead;
    private long bytesRead;

    RecordScan(Lograft cluster, Query query, ReadMemory memory, RecordDecoder decoder) {
        this.decoder = decoder;
        this.memory = memory;
        this.cluster = cluster;
        this.query = query;
        this.filter = RecordFilter.of(query);
        this.isAlone = query.text("alone").equals("true");
    }

    Map<String, Object> run() {
        TopicDescription topic = cluster.admin().describeTopic(query.text("topic"));
        long only = query.number("partition", -1);
        if (only >= topic.partitions().size()) {
            throw new IllegalArgumentException("topic " + topic.name() + " has no partition " + only);
        }
        List<Integer> silent = new ArrayList<>();
        topic.partitions().stream()
                .filter(partition -> only < 0 || partition.number() == only)
                .forEach(partition -> partition
                        .log()
                        .ifPresentOrElse(
                                log -> logs.put(new TopicPartition(topic.name(), partition.number()), log),
                                () -> silent.add(partition.number())));
        try (Consumer consumer = cluster.consumerWithin(memory, Optional.empty(), READING)) {
            Map<TopicPartition, Long> reached = cursor(topic.name());
            if (!reached.keySet().containsAll(logs.keySet())) {
                findStarts(consumer);
            }
            next.putAll(reached);
            logs.forEach((partition, log) -> next.merge(partition, log.logStart(), Math::max));
            read(consumer);
        }
        String cursor = next.entrySet().stream()
                .map(place -> place.getKey().partition() + "_" + place.getValue())
                .collect(Collectors.joining("."));
        return Json.object(
                "records", hits,
                "cursor", cursor,
                "recordsRead", recordsRead,
                "recordsLeft", logs.keySet().stream().mapToLong(this::left).sum(),
                "silentPartitions", silent);
    }

    /** Where the step before ended, in the partitions whose leaders have answered so far. */
    private Map<TopicPartition, Long> cursor(String topic) {
        return PLACE.matcher(query.text("cursor"))
                .results()
                .collect(Collectors.toMap(
                        place -> new TopicPartition(topic, Integer.parseInt(place.group(1))),
                        place -> Long.parseLong(place.group(2)),
                        Math::max));
    }

    /** A search goes through all records, from their oldest or a time on; without one the newest are shown. */
    private void findStarts(Consumer consumer) {
        String from = query.text("from");
        if (from.equals("end")) {
            logs.forEach((partition, log) -> next.put(partition, log.lastStableOffset()));
        } else if (!from.isEmpty()) {
            logs.keySet().forEach(partition -> next.put(partition, query.number("from")));
        } else if (filter.sinceMs() > 0 && !logs.isEmpty()) {
            Map<TopicPartition, OffsetAndTimestamp> found = consumer.offsetsForTimes(logs.keySet().stream()
                    .collect(Collectors.toMap(partition -> partition, partition -> filter.sinceMs())));
            logs.forEach((partition, log) -> next.put(
                    partition,
                    found.get(partition) == null
                            ? log.lastStableOffset()
                            : found.get(partition).offset()));
        } else if (filter.equals(RecordFilter.ALL)) {
            long used = logs.values().stream()
                    .filter(log -> log.lastStableOffset() > log.logStart())
                    .count();
            long each = Math.max(1, HITS_MAX / Math.max(1, used));
            Map<TopicPartition, Long> starts = new TreeMap<>();
            Map<TopicPartition, Long> ends = new TreeMap<>();
            logs.forEach((partition, log) -> {
                starts.put(partition, log.logStart());
                ends.put(partition, log.lastStableOffset());
            });
            consumer.assign(logs.keySet());
            next.putAll(LastRecords.find(consumer, each, starts, ends, TIME_MAX.dividedBy(2)));
        }
    }

    private void read(Consumer consumer) {
        Set<TopicPartition> open = logs.keySet().stream()
                .filter(partition -> left(partition) > 0)
                .collect(Collectors.toCollection(HashSet::new));
        consumer.assign(open);
        open.forEach(partition -> consumer.seek(partition, next.get(partition)));
        long deadlineNs = System.nanoTime() + TIME_MAX.toNanos();
        while (!open.isEmpty()
                && hits.size() < (isAlone ? 1 : HITS_MAX)
                && bytesRead < BYTES_MAX
                && System.nanoTime() - deadlineNs < 0) {
            List<ConsumerRecord> records = consumer.poll(Duration.ofMillis(100));
            records.forEach(this::take);
            // Compaction leaves offsets without records, which only the position passes.
            for (TopicPartition partition : records.isEmpty()
                    ? List.copyOf(open)
                    : List.of(records.getFirst().topicPartition())) {
                next.put(partition, consumer.position(partition));
                if (left(partition) == 0 && open.remove(partition)) {
                    consumer.pause(List.of(partition));
                }
            }
        }
        // The other partitions are shown first. The step after their last record reports the failure.
        if (recordsRead == 0) {
            open.forEach(partition -> consumer.readFailure(partition).ifPresent(failure -> {
                throw failure;
            }));
        }
    }

    private void take(ConsumerRecord record) {
        recordsRead++;
        bytesRead += Math.max(0, record.keySizeBytes()) + Math.max(0, record.valueSizeBytes());
        if (filter.admits(record)) {
            hits.add(
                    ShownRecord.json(record, isAlone ? ShownRecord.Limits.ALONE : ShownRecord.Limits.IN_LIST, decoder));
        }
    }

    private long left(TopicPartition partition) {
        return Math.max(0, logs.get(partition).lastStableOffset() - next.get(partition));
    }
}
