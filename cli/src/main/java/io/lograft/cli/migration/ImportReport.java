package io.lograft.cli.migration;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliContext;
import io.lograft.cli.Result;
import io.lograft.cli.Table;
import io.lograft.cli.migration.files.GroupOffsetsLog;
import io.lograft.client.Operations;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects and prints the results of {@code kafka import}. Used only by the command's thread. */
final class ImportReport {
    private final CliContext context;
    private final List<PartitionImport.Result> partitions = new ArrayList<>();
    private final List<GroupImport.Result> groups = new ArrayList<>();
    private final Map<String, ImportRetention> retentions = new TreeMap<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();

    private record Imported(
            List<PartitionRow> partitions,
            List<GroupRow> groups,
            List<TopicRow> topics,
            List<String> notes,
            List<String> missing) {}

    private record PartitionRow(
            @Json.Flat TopicPartition partition,
            long logStart,
            long logEnd,
            long records,
            String from,
            String failure) {}

    private record GroupRow(String group, int committed, int present, String failure) {}

    private record TopicRow(String topic, List<Operations.Setting> retention) {}

    ImportReport(CliContext context) {
        this.context = context;
    }

    /** Returns the stream for progress output. */
    PrintStream err() {
        return context.err();
    }

    /** Records and prints a note. */
    void note(String text) {
        notes.add(text);
        context.err().println("note: " + text);
    }

    /** Records and prints something that was not imported, or cannot be. */
    void gap(String text) {
        gaps.add(text);
        context.err().println("missing: " + text);
    }

    void partition(PartitionImport.Result result) {
        partitions.add(result);
        if (result.failure().isEmpty()) {
            result.damages().forEach(this::note);
        } else {
            gap("the rest of " + result.partition() + ": " + result.failure());
        }
    }

    void retention(String topic, ImportRetention retention) {
        retentions.put(topic, retention);
    }

    void group(GroupImport.Result result) {
        groups.add(result);
        if (result.withoutOffset() > 0) {
            note("group " + result.group() + " has a negative offset in Kafka, which means none, for "
                    + Amount.of(result.withoutOffset(), "partition"));
        }
        if (!result.failure().isEmpty()) {
            gap("offsets of group " + result.group() + ": " + result.failure());
        }
    }

    /** True where nothing is missing. */
    boolean isWhole() {
        return gaps.isEmpty();
    }

    /** Prints the topics and groups that an import would take. */
    void plan(List<TopicImport> topics, Map<String, Map<TopicPartition, GroupOffsetsLog.Commit>> committed) {
        for (TopicImport topic : topics) {
            topic.source()
                    .partitions()
                    .forEach((number, source) -> partitions.add(new PartitionImport.Result(
                            new TopicPartition(topic.source().name(), number),
                            source,
                            source.best().recordCount(),
                            List.of(),
                            "")));
        }
        committed.forEach((group, offsets) -> group(GroupImport.plan(group, offsets)));
        print();
    }

    void print() {
        partitions.sort(Comparator.comparing(PartitionImport.Result::partition));
        context.print(Result.of(
                new Imported(
                        partitions.stream().map(ImportReport::json).toList(),
                        groups.stream()
                                .map(one -> new GroupRow(one.group(), one.committed(), one.present(), one.failure()))
                                .toList(),
                        retentions.entrySet().stream()
                                .map(topic -> json(topic.getKey(), topic.getValue()))
                                .toList(),
                        notes,
                        gaps),
                out -> {
                    Table table = new Table("PARTITION", "LOG-START", "LOG-END", "RECORDS", "FROM");
                    partitions.forEach(result -> table.row(
                            result.partition(),
                            result.source().firstOffset(),
                            result.source().endOffset(),
                            result.written(),
                            result.source().best().copy().directory()));
                    out.print(table);
                    if (!retentions.isEmpty()) {
                        Table kept = new Table("TOPIC", "CLEANUP.POLICY", "RETENTION.MS", "RETENTION.BYTES");
                        retentions.forEach((topic, retention) -> kept.row(
                                topic, cell(retention.policy()), cell(retention.time()), cell(retention.size())));
                        out.print(kept);
                    }
                    if (!groups.isEmpty()) {
                        Table offsets = new Table("GROUP", "COMMITTED", "WERE-HERE");
                        groups.forEach(group -> offsets.row(group.group(), group.committed(), group.present()));
                        out.print(offsets);
                    }
                }));
    }

    private static PartitionRow json(PartitionImport.Result result) {
        return new PartitionRow(
                result.partition(),
                result.source().firstOffset(),
                result.source().endOffset(),
                result.written(),
                result.source().best().copy().directory().toString(),
                result.failure());
    }

    private static String cell(ImportRetention.Value value) {
        return value.text() + " (" + value.origin() + ")";
    }

    private static TopicRow json(String topic, ImportRetention retention) {
        return new TopicRow(
                topic,
                Stream.of(retention.policy(), retention.time(), retention.size())
                        .map(value -> new Operations.Setting(
                                value.key(), value.text(), value.origin().toString()))
                        .toList());
    }
}
