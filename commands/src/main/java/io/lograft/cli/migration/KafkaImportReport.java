package io.lograft.cli.migration;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.TextTable;
import io.lograft.cli.migration.files.KafkaConsumerOffsetsReader;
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
final class KafkaImportReport {
    private final CliContext context;
    private final List<PartitionImporter.Result> partitions = new ArrayList<>();
    private final List<GroupOffsetImporter.Result> groups = new ArrayList<>();
    private final Map<String, ImportedTopicRetention> retentions = new TreeMap<>();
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

    KafkaImportReport(CliContext context) {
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

    void partition(PartitionImporter.Result result) {
        partitions.add(result);
        if (result.failure().isEmpty()) {
            result.damages().forEach(this::note);
        } else {
            gap("the rest of " + result.partition() + ": " + result.failure());
        }
    }

    void retention(String topic, ImportedTopicRetention retention) {
        retentions.put(topic, retention);
    }

    void group(GroupOffsetImporter.Result result) {
        groups.add(result);
        if (result.withoutOffset() > 0) {
            note("group " + result.group() + " has a negative offset in Kafka, which means none, for "
                    + Amount.of(result.withoutOffset(), "partition"));
        }
        if (!result.failure().isEmpty()) {
            gap("offsets of group " + result.group() + ": " + result.failure());
        }
    }

    /** Returns true if nothing is missing from the import. */
    boolean isComplete() {
        return gaps.isEmpty();
    }

    /** Prints the topics and groups that an import would take. */
    void plan(
            List<TopicImporter> topics, Map<String, Map<TopicPartition, KafkaConsumerOffsetsReader.Commit>> committed) {
        for (TopicImporter topic : topics) {
            topic.source()
                    .partitions()
                    .forEach((number, source) -> partitions.add(new PartitionImporter.Result(
                            new TopicPartition(topic.source().name(), number),
                            source,
                            source.best().recordCount(),
                            List.of(),
                            "")));
        }
        committed.forEach((group, offsets) -> group(GroupOffsetImporter.plan(group, offsets)));
        print();
    }

    void print() {
        partitions.sort(Comparator.comparing(PartitionImporter.Result::partition));
        context.print(CliCommandResult.of(
                new Imported(
                        partitions.stream().map(KafkaImportReport::json).toList(),
                        groups.stream()
                                .map(one -> new GroupRow(one.group(), one.committed(), one.present(), one.failure()))
                                .toList(),
                        retentions.entrySet().stream()
                                .map(topic -> json(topic.getKey(), topic.getValue()))
                                .toList(),
                        notes,
                        gaps),
                out -> {
                    TextTable table = new TextTable("PARTITION", "LOG-START", "LOG-END", "RECORDS", "FROM");
                    partitions.forEach(result -> table.row(
                            result.partition(),
                            result.source().firstOffset(),
                            result.source().endOffset(),
                            result.written(),
                            result.source().best().copy().directory()));
                    out.print(table);
                    if (!retentions.isEmpty()) {
                        TextTable kept = new TextTable("TOPIC", "CLEANUP.POLICY", "RETENTION.MS", "RETENTION.BYTES");
                        retentions.forEach((topic, retention) -> kept.row(
                                topic, cell(retention.policy()), cell(retention.time()), cell(retention.size())));
                        out.print(kept);
                    }
                    if (!groups.isEmpty()) {
                        TextTable offsets = new TextTable("GROUP", "COMMITTED", "WERE-HERE");
                        groups.forEach(group -> offsets.row(group.group(), group.committed(), group.present()));
                        out.print(offsets);
                    }
                }));
    }

    private static PartitionRow json(PartitionImporter.Result result) {
        return new PartitionRow(
                result.partition(),
                result.source().firstOffset(),
                result.source().endOffset(),
                result.written(),
                result.source().best().copy().directory().toString(),
                result.failure());
    }

    private static String cell(ImportedTopicRetention.Value value) {
        return value.text() + " (" + value.origin() + ")";
    }

    private static TopicRow json(String topic, ImportedTopicRetention retention) {
        return new TopicRow(
                topic,
                Stream.of(retention.policy(), retention.time(), retention.size())
                        .map(value -> new Operations.Setting(
                                value.key(), value.text(), value.origin().toString()))
                        .toList());
    }
}
