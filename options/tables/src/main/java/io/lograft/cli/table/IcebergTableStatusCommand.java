package io.lograft.cli.table;

import io.lograft.broker.report.Json;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.group.GroupDescription;
import io.lograft.client.group.GroupListing;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code table status}: shows the lag of Iceberg tables, and why one does not advance. */
@Command(
        name = "status",
        description = {
            "Show how far the tables are, and why one does not advance.",
            "It asks only the cluster, so it also works while a table's store or catalog is down. It fails if a table"
                    + " with upserts may differ from its source."
        },
        footer = {"", "Example:", "  lograft table status --topic orders"})
final class IcebergTableStatusCommand extends ConnectedCommand {
    @Option(names = "--topic", arity = "1..*", split = ",", paramLabel = "TOPIC", description = "Only these topics.")
    private List<String> topics = List.of();

    @Option(names = "--to", paramLabel = "DIR|URL", description = "Only the tables of workers with this destination.")
    private String to;

    @Option(names = "--catalog", paramLabel = "URL", description = "Only the tables in this catalog.")
    private String catalog;

    @Option(names = "--namespace", paramLabel = "NAME", description = "Their namespace. Default: lograft.")
    private String namespace = "lograft";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "The workers' group. Default: all whose names begin with lograft-table-.")
    private String group;

    private record Row(
            String topic,
            @Json.Flat IcebergTableStatus note,
            OptionalLong lag,
            String group,
            Optional<String> worker) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        String prefix = to == null && catalog == null
                ? IcebergTableDestination.GROUP_PREFIX
                : IcebergTableDestination.of(to, catalog, namespace).defaultGroup();
        List<String> groups = cluster.admin().groups().list().stream()
                .map(GroupListing::groupId)
                .filter(id -> group == null ? id.startsWith(prefix) : id.equals(group))
                .toList();
        List<Row> rows = ConcurrentCalls.map(groups, cluster.admin().groups()::describe).stream()
                .flatMap(described -> rowsOf(cluster, described).stream())
                .filter(row -> topics.isEmpty() || topics.contains(row.topic()))
                .toList();
        requireNamedTopics(rows);
        return CliCommandResult.of(rows, out -> print(rows, out)).then(() -> failIfAnyDiffers(rows));
    }

    /** A script takes the exit status 0 to mean that the tables of its topics do not differ. */
    private void requireNamedTopics(List<Row> rows) {
        String missing = topics.stream()
                .filter(topic -> rows.stream().noneMatch(row -> row.topic().equals(topic)))
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw new CliFailure(
                    "UNKNOWN_TABLE",
                    "found no table of " + missing + "; check the name, the workers' --group, and that you may describe"
                            + " both the topic and that group");
        }
    }

    private static void failIfAnyDiffers(List<Row> rows) {
        String differing = rows.stream()
                .filter(row -> !row.note().difference().isEmpty())
                .map(Row::topic)
                .collect(Collectors.joining(", "));
        if (!differing.isEmpty()) {
            throw new CliFailure(IcebergTableStatus.DIFFERS_ERROR, differing + ": " + IcebergTableStatus.CURE);
        }
    }

    private static List<Row> rowsOf(Lograft cluster, GroupDescription group) {
        Map<String, List<GroupDescription.Partition>> byTopic = group.partitions().stream()
                .collect(Collectors.groupingBy(
                        partition -> partition.topicPartition().topic(), TreeMap::new, Collectors.toList()));
        Map<TopicPartition, OffsetAndMetadata> offsets = firstOffsets(cluster, group.groupId(), byTopic.keySet());
        List<Row> rows = new ArrayList<>();
        byTopic.forEach((topic, partitions) -> {
            IcebergTableStatus note = Optional.ofNullable(offsets.get(new TopicPartition(topic, 0)))
                    .flatMap(offset -> IcebergTableStatus.decode(offset.metadata()))
                    .orElseGet(() -> IcebergTableStatus.unread("-"));
            Optional<String> worker = group.members().stream()
                    .filter(member -> member.partitions().contains(new TopicPartition(topic, 0)))
                    .map(GroupDescription.Member::host)
                    .findFirst();
            rows.add(new Row(
                    topic,
                    withDifference(explained(note, worker, partitions)),
                    lagOf(partitions),
                    group.groupId(),
                    worker));
        });
        group.members().stream()
                .flatMap(member -> IcebergTableStatus.topicsIn(member.clientId()).stream())
                .filter(topic -> !byTopic.containsKey(topic))
                .distinct()
                .forEach(topic -> rows.add(new Row(
                        topic,
                        IcebergTableStatus.unread("-")
                                .withState(
                                        IcebergTableStatus.State.WAITING,
                                        "the topic does not exist, or is not assigned yet"),
                        OptionalLong.empty(),
                        group.groupId(),
                        Optional.empty())));
        return rows;
    }

    private static Map<TopicPartition, OffsetAndMetadata> firstOffsets(
            Lograft cluster, String group, Set<String> topics) {
        try (Consumer outsider = cluster.consumer(
                group, ConsumerOptions.builder().autoCommit(Duration.ZERO).build())) {
            return outsider.committed(
                    topics.stream().map(topic -> new TopicPartition(topic, 0)).collect(Collectors.toSet()));
        }
    }

    /** Adds the reasons that the group shows, and that no worker can write down. */
    private static IcebergTableStatus explained(
            IcebergTableStatus note, Optional<String> worker, List<GroupDescription.Partition> partitions) {
        if (worker.isEmpty()) {
            return note.withState(
                    note.state() == IcebergTableStatus.State.FINISHED ? note.state() : IcebergTableStatus.State.STOPPED,
                    note.reason().isEmpty() ? "no worker runs" : "no worker runs; the last one said: " + note.reason());
        }
        return partitions.stream()
                .filter(partition -> note.reason().isEmpty()
                        && partition.lag().orElse(-1) == 0
                        && partition.totalLag().orElse(0) > 0)
                .findFirst()
                .map(held -> note.withState(
                        note.state(),
                        "an open transaction holds back partition "
                                + held.topicPartition().partition()))
                .orElse(note);
    }

    private static IcebergTableStatus withDifference(IcebergTableStatus note) {
        boolean advances =
                note.state() == IcebergTableStatus.State.RUNNING || note.state() == IcebergTableStatus.State.FINISHED;
        return advances && !note.difference().isEmpty()
                ? note.withState(IcebergTableStatus.State.DIFFERS, note.reason())
                : note;
    }

    private static OptionalLong lagOf(List<GroupDescription.Partition> partitions) {
        return partitions.stream().allMatch(partition -> partition.totalLag().isPresent())
                ? OptionalLong.of(partitions.stream()
                        .mapToLong(partition -> partition.totalLag().orElseThrow())
                        .sum())
                : OptionalLong.empty();
    }

    private static void print(List<Row> rows, CommandOutputStream out) {
        if (rows.isEmpty()) {
            out.println("no tables; lograft table run writes one");
            return;
        }
        TextTable table = new TextTable("TOPIC", "STATE", "ROWS", "ERRORS", "LAG", "COMMITTED", "TABLE");
        for (Row row : rows) {
            IcebergTableStatus note = row.note();
            table.row(
                    row.topic(),
                    note.state(),
                    note.rows(),
                    note.errorRows(),
                    row.lag().isPresent() ? row.lag().getAsLong() : "-",
                    note.lastCommit()
                            .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
                            .orElse("-"),
                    note.table());
        }
        out.print(table);
        for (Row row : rows) {
            Stream.of(row.note().reason(), row.note().difference())
                    .filter(text -> !text.isEmpty())
                    .forEach(text -> out.println(TerminalEscaper.escapeLine(row.topic() + ": " + text)));
        }
    }
}
