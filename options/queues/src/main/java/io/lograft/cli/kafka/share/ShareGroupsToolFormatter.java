package io.lograft.cli.kafka.share;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.kafka.ConsumerGroupsToolFormatter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** Formats the output of {@code kafka-share-groups.sh} as Kafka does. Pure. */
record ShareGroupsToolFormatter(boolean isVerbose) {
    private static final Set<String> VERBOSE_COLUMNS =
            Set.of("LEADER-EPOCH", "MEMBER-EPOCH", "GROUP-EPOCH", "ASSIGNMENT-EPOCH");
    private static final ShareGroupsToolFormatter PLAIN = new ShareGroupsToolFormatter(false);
    private static final Comparator<TopicPartition> IN_ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    /** Lists the groups in these states, or all groups if no state is given. */
    static String listed(List<GroupListing> groups, boolean isWithState, List<String> states) {
        Stream<List<Object>> rows = groups.stream()
                .map(group -> List.<Object>of(
                        group.groupId(),
                        group.groupState().map(Object::toString).orElse("-")))
                .filter(row -> states.isEmpty()
                        || states.stream().anyMatch(row.getLast().toString()::equalsIgnoreCase));
        return isWithState
                ? PLAIN.table(List.of("GROUP", "STATE"), rows)
                : rows.map(row -> cell(row.getFirst()) + "\n").collect(Collectors.joining());
    }

    String offsets(String group, Map<TopicPartition, SharePartitionOffsetInfo> offsets) {
        if (offsets.isEmpty()) {
            return "\nShare group '" + cell(group) + "' has no offset information.\n";
        }
        return "\n"
                + table(
                        List.of("GROUP", "TOPIC", "PARTITION", "LEADER-EPOCH", "START-OFFSET", "LAG"),
                        offsets.keySet().stream().sorted(IN_ORDER).map(partition -> {
                            Optional<SharePartitionOffsetInfo> info = Optional.ofNullable(offsets.get(partition));
                            return List.of(
                                    group,
                                    partition.topic(),
                                    partition.partition(),
                                    orDash(info.flatMap(SharePartitionOffsetInfo::leaderEpoch)),
                                    orDash(info.map(SharePartitionOffsetInfo::startOffset)),
                                    orDash(info.flatMap(SharePartitionOffsetInfo::lag)));
                        }));
    }

    String members(ShareGroupDescription group) {
        return "\n"
                + table(
                        List.of(
                                "GROUP",
                                "CONSUMER-ID",
                                "HOST",
                                "CLIENT-ID",
                                "#PARTITIONS",
                                "MEMBER-EPOCH",
                                "ASSIGNMENT"),
                        group.members().stream()
                                .sorted(Comparator.comparing(ShareMemberDescription::consumerId))
                                .map(member -> List.of(
                                        group.groupId(),
                                        member.consumerId(),
                                        member.host(),
                                        member.clientId(),
                                        member.assignment().topicPartitions().size(),
                                        member.memberEpoch(),
                                        assignment(member.assignment().topicPartitions()))));
    }

    /** Formats an assignment like {@code orders:0,1;payments:0}. */
    private static String assignment(Set<TopicPartition> partitions) {
        Map<String, String> numbers = partitions.stream()
                .sorted(IN_ORDER)
                .collect(Collectors.groupingBy(
                        TopicPartition::topic,
                        TreeMap::new,
                        Collectors.mapping(
                                partition -> Integer.toString(partition.partition()), Collectors.joining(","))));
        return numbers.isEmpty()
                ? "-"
                : numbers.entrySet().stream()
                        .map(topic -> topic.getKey() + ":" + topic.getValue())
                        .collect(Collectors.joining(";"));
    }

    String state(ShareGroupDescription group) {
        Node coordinator = group.coordinator();
        return "\n"
                + table(
                        List.of("GROUP", "COORDINATOR (ID)", "STATE", "GROUP-EPOCH", "ASSIGNMENT-EPOCH", "#MEMBERS"),
                        Stream.of(List.of(
                                group.groupId(),
                                coordinator.host() + ":" + coordinator.port() + "  (" + coordinator.id() + ")",
                                group.groupState(),
                                group.groupEpoch(),
                                group.targetAssignmentEpoch(),
                                group.members().size())));
    }

    static String moved(String group, Map<TopicPartition, Long> offsets) {
        return "\n"
                + PLAIN.table(
                        List.of("GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"),
                        offsets.entrySet().stream()
                                .map(offset -> List.of(
                                        group,
                                        offset.getKey().topic(),
                                        offset.getKey().partition(),
                                        offset.getValue())));
    }

    /** Lines that {@code --from-file} takes, each after this prefix. */
    static String exported(String prefix, Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream()
                .map(offset -> prefix + offset.getKey().topic() + ","
                        + offset.getKey().partition() + "," + offset.getValue() + "\n")
                .collect(Collectors.joining());
    }

    static String deleted(Map<String, String> statuses) {
        return "\n"
                + PLAIN.table(
                        List.of("TOPIC", "STATUS"),
                        statuses.entrySet().stream().map(topic -> List.of(topic.getKey(), topic.getValue())));
    }

    private static String orDash(Optional<?> value) {
        return value.map(Object::toString).orElse("-");
    }

    private static String cell(Object value) {
        return TerminalEscaper.escapeLine(value.toString());
    }

    private String table(List<String> heads, Stream<List<Object>> rows) {
        int[] shown = IntStream.range(0, heads.size())
                .filter(column -> isVerbose || !VERBOSE_COLUMNS.contains(heads.get(column)))
                .toArray();
        Function<List<?>, String[]> cells = row ->
                IntStream.of(shown).mapToObj(column -> cell(row.get(column))).toArray(String[]::new);
        int[] widths = new int[shown.length];
        Arrays.fill(widths, 0, shown.length - 1, ConsumerGroupsToolFormatter.WIDTH_MIN);
        return ConsumerGroupsToolFormatter.table(rows.map(cells).toList(), cells.apply(heads), widths);
    }
}
