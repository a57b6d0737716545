package io.lograft.cli.group;

import io.lograft.broker.report.ShareGroupAdminMisuseChecker;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Lograft;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.TopicPartition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code group describe}: shows a consumer group's members, and its lag in each partition. */
@Command(
        name = "describe",
        description = "Show a group's members, and its lag in each partition, in records and seconds.",
        footer = {"", "Example:", "  lograft group describe billing"})
final class DescribeGroupCommand extends ConnectedCommand {
    @Mixin
    private GroupIdOption group;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        GroupDescription described = cluster.admin().groups().describe(group.id());
        if (ShareGroupAdminMisuseChecker.isQueue(described.kind())) {
            throw ShareGroupAdminMisuseChecker.refusal(described.groupId(), "describe");
        }
        return CliCommandResult.of(GroupJson.Described.of(described, lag(described)), out -> print(out, described));
    }

    private static void print(CommandOutputStream out, GroupDescription group) {
        out.println("group " + group.groupId() + ": " + group.state() + ", " + group.kind()
                + (group.assignor().isEmpty() ? "" : ", " + group.assignor()) + ", epoch " + group.epoch()
                + ", coordinator " + group.coordinator().brokerId() + " ("
                + group.coordinator().address() + ")");
        if (group.members().isEmpty()) {
            out.println("no members");
        } else {
            TextTable members = new TextTable("MEMBER", "CLIENT", "INSTANCE", "HOST", "EPOCH", "JOINED", "PARTITIONS");
            group.members()
                    .forEach(member -> members.row(
                            member.memberId(),
                            orNothing(member.clientId()),
                            member.instanceId().orElse("-"),
                            orNothing(member.host()),
                            member.epoch(),
                            time(member.joined()),
                            partitions(member.partitions())));
            out.print(members);
        }
        Map<String, String> names = names(group.members());
        TextTable partitions = new TextTable(
                "TOPIC", "PARTITION", "COMMITTED", "LOG-END", "LAG", "LAG-SECONDS", "MEMBER", "OWNED-SINCE");
        group.partitions()
                .forEach(partition -> partitions.row(
                        partition.topicPartition().topic(),
                        partition.topicPartition().partition(),
                        number(partition.committed()),
                        number(partition.logEnd()),
                        number(partition.lag()),
                        partition
                                .lagTime()
                                .map(age -> String.format(Locale.ROOT, "%.1f", age.toMillis() / 1000.0))
                                .orElse("-"),
                        partition.memberId().map(names::get).orElse("-"),
                        time(partition.ownedSince())));
        out.print(partitions);
        out.println("lag of all: " + number(lag(group)));
        group.partitions().stream()
                .filter(partition ->
                        partition.totalLag().orElse(0) > partition.lag().orElse(0))
                .forEach(partition -> out.println("lag of " + partition.topicPartition()
                        + " with the records behind an open transaction: " + number(partition.totalLag())));
    }

    /** The lag of all partitions together; empty where one of them is not known. */
    private static OptionalLong lag(GroupDescription group) {
        List<GroupDescription.Partition> read = group.partitions().stream()
                .filter(partition -> partition.committed().isPresent())
                .toList();
        return read.stream().allMatch(partition -> partition.lag().isPresent())
                ? OptionalLong.of(read.stream()
                        .mapToLong(partition -> partition.lag().orElseThrow())
                        .sum())
                : OptionalLong.empty();
    }

    /** The display name of a member: its client's name, where no other one has it. */
    private static Map<String, String> names(List<GroupDescription.Member> members) {
        Map<String, Long> counts = members.stream()
                .collect(Collectors.groupingBy(GroupDescription.Member::clientId, Collectors.counting()));
        return members.stream()
                .collect(Collectors.toMap(
                        GroupDescription.Member::memberId,
                        member -> !member.clientId().isEmpty() && counts.get(member.clientId()) == 1
                                ? member.clientId()
                                : member.memberId()));
    }

    /** Formats partitions like {@code orders:0,1,2 payments:0}. */
    private static String partitions(List<TopicPartition> partitions) {
        Map<String, List<TopicPartition>> byTopic = partitions.stream()
                .collect(Collectors.groupingBy(TopicPartition::topic, TreeMap::new, Collectors.toList()));
        return partitions.isEmpty()
                ? "-"
                : byTopic.entrySet().stream()
                        .map(topic -> topic.getKey() + ":"
                                + TextTable.numbers(topic.getValue().stream()
                                        .map(TopicPartition::partition)
                                        .toList()))
                        .collect(Collectors.joining(" "));
    }

    private static String orNothing(String text) {
        return text.isEmpty() ? "-" : text;
    }

    static String number(OptionalLong number) {
        return number.isPresent() ? Long.toString(number.getAsLong()) : "-";
    }

    private static String time(Optional<Instant> time) {
        return time.map(t -> t.truncatedTo(ChronoUnit.SECONDS).toString()).orElse("-");
    }
}
