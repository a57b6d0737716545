package io.lograft.cli.kafka.share;

import static io.lograft.cli.kafka.KafkaToolClients.await;

import io.lograft.cli.TimestampParser;
import io.lograft.cli.kafka.DeleteGroupOffsetsTool;
import io.lograft.cli.kafka.KafkaToolCommandLine;
import io.lograft.cli.kafka.KafkaToolLookups;
import io.lograft.cli.kafka.KafkaToolUsageException;
import io.lograft.cli.kafka.OffsetResetCsv;
import io.lograft.cli.kafka.TransactionTool;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * Computes the new start offsets of a share group for the CLI's version of {@code kafka-share-groups.sh
 * --reset-offsets}.
 *
 * @param topics the {@code --topic} arguments, such as {@code orders} or {@code orders:0,3}. An empty list selects all
 *     of the group's topics or, with {@code --from-file}, all that the file lists for the group
 */
record ShareGroupResetPlanner(List<String> topics, Target target) {

    /** The target of the reset. */
    sealed interface Target {}

    private record Position(OffsetSpec spec) implements Target {}

    private record Fixed(long offset) implements Target {}

    private record Current() implements Target {}

    private record FromFile(List<OffsetResetCsv.Row> rows) implements Target {}

    static ShareGroupResetPlanner of(KafkaToolCommandLine line, KafkaToolLookups lookups) {
        String option = line.action("to-earliest", "to-latest", "to-current", "to-offset", "to-datetime", "from-file");
        line.allowOnly(
                "reset-offsets", option, "group", "all-groups", "topic", "all-topics", "dry-run", "execute", "export");
        line.atMostOne("topic", "all-topics");
        if (!option.equals("from-file") && !line.has("topic") && !line.has("all-topics")) {
            throw new KafkaToolUsageException("--reset-offsets needs --topic or --all-topics");
        }
        return new ShareGroupResetPlanner(
                line.all("topic"),
                switch (option) {
                    case "to-earliest" -> new Position(OffsetSpec.earliest());
                    case "to-latest" -> new Position(OffsetSpec.latest());
                    case "to-datetime" -> new Position(OffsetSpec.forTimestamp(timeMs(line)));
                    case "to-offset" ->
                        new Fixed(TransactionTool.number(line, option, 0, Long.MAX_VALUE)
                                .orElseThrow());
                    case "to-current" -> new Current();
                    default -> {
                        String file = line.required(option);
                        yield new FromFile(OffsetResetCsv.read(file, lookups.read(file), line.all("group")));
                    }
                });
    }

    private static long timeMs(KafkaToolCommandLine line) {
        String text = line.required("to-datetime");
        try {
            Instant time = TimestampParser.parseUtc(text);
            line.notes().add(TimestampParser.note(time));
            return Math.max(0, time.toEpochMilli());
        } catch (IllegalArgumentException e) {
            throw new KafkaToolUsageException("--to-datetime " + text + ": " + e.getMessage());
        }
    }

    /** Returns the new offsets, sorted by topic and partition. As in Kafka, they are clamped to the log's range. */
    Map<TopicPartition, Long> offsets(Admin admin, String group) {
        Map<TopicPartition, Long> listed = new HashMap<>();
        Set<TopicPartition> partitions;
        if (target instanceof FromFile file) {
            file.rows().stream()
                    .filter(row -> row.group().equals(group))
                    .forEach(row -> listed.put(new TopicPartition(row.topic(), row.partition()), row.offset()));
            partitions =
                    DeleteGroupOffsetsTool.partitions(admin, topics.isEmpty() ? topicsOf(listed.keySet()) : topics);
            TransactionTool.checkExist(admin, listed.keySet());
            partitions.retainAll(listed.keySet());
        } else {
            Map<TopicPartition, SharePartitionOffsetInfo> current = ShareGroupTool.offsets(admin, group);
            current.forEach((partition, info) -> listed.put(partition, info == null ? -1 : info.startOffset()));
            partitions =
                    DeleteGroupOffsetsTool.partitions(admin, topics.isEmpty() ? topicsOf(current.keySet()) : topics);
            if (topics.stream().anyMatch(topic -> topic.contains(":"))) {
                TransactionTool.checkExist(admin, partitions);
            }
        }

        Map<TopicPartition, Long> starts = lookUp(admin, partitions, OffsetSpec.earliest());
        Map<TopicPartition, Long> ends = lookUp(admin, partitions, OffsetSpec.latest());
        Map<TopicPartition, Long> wanted =
                target instanceof Position position ? lookUp(admin, partitions, position.spec()) : listed;
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            long offset = target instanceof Fixed fixed ? fixed.offset() : wanted.getOrDefault(partition, -1L);
            long end = Math.max(starts.get(partition), ends.get(partition));
            // No record is as late as the time, or the group has not started on the partition.
            offsets.put(partition, offset < 0 ? end : Math.clamp(offset, starts.get(partition), end));
        }
        return offsets;
    }

    private static List<String> topicsOf(Set<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).distinct().toList();
    }

    private static Map<TopicPartition, Long> lookUp(Admin admin, Set<TopicPartition> partitions, OffsetSpec spec) {
        Map<TopicPartition, OffsetSpec> requested =
                partitions.stream().collect(Collectors.toMap(partition -> partition, any -> spec));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        await(admin.listOffsets(requested).all()).forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }
}
