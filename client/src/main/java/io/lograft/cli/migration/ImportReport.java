package io.lograft.cli.migration;

import io.lograft.cli.CliContext;
import io.lograft.cli.Json;
import io.lograft.cli.Table;
import io.lograft.cli.migration.files.GroupOffsetsLog;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Collects the results of an import, and prints them. For the thread of the command. */
final class ImportReport {
    private final CliContext context;
    private final List<PartitionImport.Result> partitions = new ArrayList<>();
    private final List<GroupImport.Result> groups = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();

    ImportReport(CliContext context) {
        this.context = context;
    }

    /** For progress. */
    PrintStream err() {
        return context.err();
    }

    /** Something to know. */
    void note(String text) {
        notes.add(text);
        context.err().println("note: " + text);
    }

    /** Something that was not taken over, or cannot be. */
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

    void finished(TopicImport topic) {
        if (!topic.refusedSettings().isEmpty()) {
            note("topic " + topic.source().name() + " goes without settings that do not exist here: "
                    + String.join(", ", topic.refusedSettings()));
        }
    }

    void group(GroupImport.Result result) {
        groups.add(result);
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
        committed.forEach((group, offsets) -> groups.add(new GroupImport.Result(group, offsets.size(), 0, "")));
        print();
    }

    void print() {
        partitions.sort(Comparator.comparing(PartitionImport.Result::partition));
        if (context.isJson()) {
            context.printJson(Json.object(
                    "partitions",
                    partitions.stream().map(ImportReport::json).toList(),
                    "groups",
                    groups.stream()
                            .map(group -> Json.object(
                                    "group", group.group(),
                                    "committed", group.committed(),
                                    "present", group.present(),
                                    "failure", group.failure()))
                            .toList(),
                    "notes",
                    notes,
                    "missing",
                    gaps));
            return;
        }
        Table table = new Table("PARTITION", "LOG-START", "LOG-END", "RECORDS", "FROM");
        partitions.forEach(result -> table.row(
                result.partition(),
                result.source().firstOffset(),
                result.source().endOffset(),
                result.written(),
                result.source().best().copy().directory()));
        context.printTable(table);
        if (!groups.isEmpty()) {
            Table offsets = new Table("GROUP", "COMMITTED", "WERE-HERE");
            groups.forEach(group -> offsets.row(group.group(), group.committed(), group.present()));
            context.printTable(offsets);
        }
    }

    private static Object json(PartitionImport.Result result) {
        return Json.object(
                "topic", result.partition().topic(),
                "partition", result.partition().partition(),
                "logStart", result.source().firstOffset(),
                "logEnd", result.source().endOffset(),
                "records", result.written(),
                "from", result.source().best().copy().directory().toString(),
                "failure", result.failure());
    }
}
