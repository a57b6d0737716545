package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.TranslatedKafkaCommand.step;

import io.lograft.broker.report.ClusterJson;
import io.lograft.cli.TimestampParser;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetAndTimestamp;
import io.lograft.client.TopicDescription;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Implements {@code kafka-get-offsets.sh}, which prints the earliest, latest or timestamp-based offsets of partitions.
 */
final class GetOffsetsTool {
    private static final KafkaToolOptionParser OFFSETS = new KafkaToolOptionParser("kafka-get-offsets.sh")
            .readOnly()
            .values("topic", "partitions", "topic-partitions", "time")
            .flags("exclude-internal-topics")
            .alias("broker-list", "bootstrap-server")
            .ignored("each partition has one newest offset", "offsets", "max-wait-ms");

    /** A topic or pattern, then one partition or a range whose end is not in it; each part may be left out. */
    private static final Pattern RULE = Pattern.compile("([^:]*)(?::(?:([0-9]{1,9})|([0-9]{0,9})-([0-9]{0,9}))?)?");

    private static final long MAX_TIMESTAMP = -3;

    private GetOffsetsTool() {}

    static TranslatedKafkaCommand offsets(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = OFFSETS.parse(arguments, lookups);
        line.atMostOne("topic-partitions", "topic");
        line.atMostOne("topic-partitions", "partitions");
        String time = line.one("time").orElse("latest").toLowerCase(Locale.ROOT);
        Map<String, IntPredicate> requested = partitions(line, new KafkaToolTopicSelector(line, lookups));
        TranslatedKafkaCommand query = switch (time) {
            case "-1", "latest" -> ends(line, requested, ClusterJson.Partition::highWatermark);
            case "-2", "earliest" -> ends(line, requested, ClusterJson.Partition::logStart);
            case "-4", "earliest-local" ->
                tiered(
                        line,
                        requested,
                        log -> Optional.of(log.remote()
                                .map(TopicDescription.Remote::localStart)
                                .orElse(log.logStart())));
            case "-3", "max-timestamp" -> search(line, requested, MAX_TIMESTAMP);
            case "-5", "latest-tiered" ->
                tiered(line, requested, log -> remoteEnd(log).map(end -> end - 1));
            case "-6", "earliest-pending-upload" -> tiered(line, requested, GetOffsetsTool::remoteEnd);
            default -> {
                if (!time.matches("[0-9]{1,18}")) {
                    throw new KafkaToolUsageException("--time " + time + " is not one of latest (-1), earliest (-2),"
                            + " max-timestamp (-3), and milliseconds since 1970");
                }
                if (TimestampParser.mayBeDate(time)) {
                    throw new KafkaToolUsageException(
                            "--time " + time
                                    + " may be a date, but this option takes milliseconds since 1970, as \"date +%s000\" prints them");
                }
                yield search(line, requested, Long.parseLong(time));
            }
        };
        if (!line.has("partitions") && !line.has("topic-partitions")) {
            return query;
        }
        return new TranslatedKafkaCommand(
                line,
                (clients, out) -> {
                    requireMatch(clients.lograft(), requested);
                    query.work().run(clients, out);
                },
                query.steps());
    }

    private static void requireMatch(Lograft cluster, Map<String, IntPredicate> requested) {
        if (existing(cluster, requested).isEmpty()) {
            throw new KafkaToolUsageException("no partition matches");
        }
    }

    /** Returns the requested partitions that exist. */
    private static List<TopicPartition> existing(Lograft cluster, Map<String, IntPredicate> requested) {
        // Without names, all topics would be described.
        List<TopicDescription> topics =
                requested.isEmpty() ? List.of() : cluster.admin().describeTopics(requested.keySet());
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> requested.get(topic.name()).test(partition.number()))
                        .map(partition -> new TopicPartition(topic.name(), partition.number())))
                .toList();
    }

    private static Map<String, IntPredicate> partitions(KafkaToolCommandLine line, KafkaToolTopicSelector topics) {
        Map<String, IntPredicate> requested = new TreeMap<>();
        if (!line.has("topic-partitions")) {
            IntPredicate numbers = line.all("partitions").stream()
                    .filter(list -> !list.isBlank())
                    .<IntPredicate>map(list -> numbers(list)::contains)
                    .reduce(IntPredicate::or)
                    .orElse(number -> true);
            topics.names().forEach(name -> requested.put(name, numbers));
            return requested;
        }
        for (String text : line.required("topic-partitions").split(",", -1)) {
            Matcher rule = RULE.matcher(text.strip());
            if (!rule.matches()) {
                throw new KafkaToolUsageException("'" + text + "' is not like orders, orders:0 or orders:0-2");
            }
            int from = bound(rule.group(2), bound(rule.group(3), 0));
            int to = rule.group(2) == null ? bound(rule.group(4), Integer.MAX_VALUE) : from + 1;
            IntPredicate numbers = number -> number >= from && number < to;
            (rule.group(1).isEmpty() ? topics.all() : topics.matching(rule.group(1)))
                    .forEach(name -> requested.merge(name, numbers, IntPredicate::or));
        }
        return requested;
    }

    private static int bound(String digits, int otherwise) {
        return digits == null || digits.isEmpty() ? otherwise : Integer.parseInt(digits);
    }

    /** Reads {@code 0,3}. */
    static List<Integer> numbers(String list) {
        if (!list.matches(" *[0-9]{1,9} *(, *[0-9]{1,9} *)*+")) {
            throw new KafkaToolUsageException("'" + list + "' is not a list of numbers like 0,3");
        }
        return Pattern.compile(",")
                .splitAsStream(list)
                .map(number -> Integer.valueOf(number.strip()))
                .toList();
    }

    private static TranslatedKafkaCommand ends(
            KafkaToolCommandLine line,
            Map<String, IntPredicate> requested,
            Function<ClusterJson.Partition, Optional<Long>> field) {
        return requested.isEmpty()
                ? TranslatedKafkaCommand.of(line)
                : TranslatedKafkaCommand.of(
                        line,
                        step(
                                line.command("topic", "describe")
                                        .named(requested.keySet().toArray(String[]::new)),
                                result -> TopicsToolFormatter.offsets(result, requested, field)));
    }

    /** Prints a tiered storage offset for each partition. As in Kafka, a partition without one gets no line. */
    private static TranslatedKafkaCommand tiered(
            KafkaToolCommandLine line,
            Map<String, IntPredicate> requested,
            Function<TopicDescription.Log, Optional<Long>> offset) {
        return TranslatedKafkaCommand.by(
                line,
                (clients, out) -> ConcurrentCalls.stream(
                        requested.keySet(), name -> clients.lograft().admin().describeTopic(name), topic -> {
                            for (TopicDescription.Partition partition : topic.partitions()) {
                                partition
                                        .log()
                                        .filter(log ->
                                                requested.get(topic.name()).test(partition.number()))
                                        .flatMap(offset)
                                        .ifPresent(found ->
                                                out.println(topic.name() + ":" + partition.number() + ":" + found));
                            }
                        }));
    }

    private static Optional<Long> remoteEnd(TopicDescription.Log log) {
        return log.remote().map(TopicDescription.Remote::end).filter(end -> end > log.logStart());
    }

    private static TranslatedKafkaCommand search(
            KafkaToolCommandLine line, Map<String, IntPredicate> requested, long timeMs) {
        return TranslatedKafkaCommand.by(line, (clients, out) -> print(clients.lograft(), requested, timeMs, out));
    }

    /** Prints each partition's offset for a timestamp. As in Kafka, a partition without such a record gets no line. */
    private static void print(Lograft cluster, Map<String, IntPredicate> requested, long timeMs, PrintStream out) {
        Map<TopicPartition, Long> times = new HashMap<>();
        existing(cluster, requested).forEach(partition -> times.put(partition, timeMs));
        if (times.isEmpty()) {
            throw new KafkaToolUsageException("no partition matches");
        }
        try (Consumer consumer = cluster.consumer(
                ConsumerOptions.builder().isolation(Isolation.UNCOMMITTED).build())) {
            Map<TopicPartition, OffsetAndTimestamp> found = timeMs == MAX_TIMESTAMP
                    ? cluster.admin().maxTimestampOffsets(times.keySet())
                    : consumer.offsetsForTimes(times);
            new TreeMap<>(found)
                    .forEach((partition, record) ->
                            out.println(partition.topic() + ":" + partition.partition() + ":" + record.offset()));
        }
    }
}
