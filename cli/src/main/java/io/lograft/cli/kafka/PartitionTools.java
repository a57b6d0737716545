package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.Translation.step;

import io.lograft.cli.kafka.Translation.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Implements {@code kafka-leader-election.sh} and {@code kafka-delete-records.sh}, which both accept JSON files of
 * partitions. Pure.
 */
final class PartitionTools {
    private static final ToolSyntax ELECTION = new ToolSyntax("kafka-leader-election.sh")
            .values("election-type", "topic", "partition", "path-to-json-file")
            .flags("all-topic-partitions")
            .alias("admin.config", "command-config");

    private static final ToolSyntax DELETION = new ToolSyntax("kafka-delete-records.sh").values("offset-json-file");

    private PartitionTools() {}

    static Translation elections(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = ELECTION.parse(arguments, surroundings);
        String scope = line.action("topic", "all-topic-partitions", "path-to-json-file");
        if (scope.equals("topic")) {
            return Translation.of(line, elect(line, line.needed("topic"), Optional.of(line.needed("partition"))));
        }
        line.only(scope, "election-type");
        if (scope.equals("all-topic-partitions")) {
            return Translation.of(
                    line,
                    surroundings.topics(line).stream()
                            .map(name -> elect(line, name, Optional.empty()))
                            .toList());
        }
        return Translation.of(
                line,
                PartitionFile.readDistinct(line.needed(scope), surroundings).stream()
                        .map(item -> elect(line, item.topic(), Optional.of(Long.toString(item.partition()))))
                        .toList());
    }

    private static Step elect(ToolLine line, String topic, Optional<String> partition) {
        String type = line.needed("election-type").toLowerCase(Locale.ROOT);
        if (!type.equals("preferred") && !type.equals("unclean")) {
            throw new WrongToolUsageException("--election-type " + type + " is neither preferred nor unclean");
        }
        return step(
                        line.command("topic", "elect-leader", topic)
                                .with("--partition", partition)
                                .withIf(type.equals("unclean"), "--unclean"),
                        TopicShapes::elections)
                .harmlessIf(TopicShapes::areElectionsHeldOrNeedless);
    }

    static Translation deletions(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = DELETION.parse(arguments, surroundings);
        List<Step> steps = new ArrayList<>();
        for (PartitionFile.Item item : PartitionFile.read(line.needed("offset-json-file"), surroundings)) {
            String head =
                    steps.isEmpty() ? "Executing records delete operation\nRecords delete operation completed:\n" : "";
            steps.add(step(
                    line.command("topic", "delete-records", item.topic())
                            .with("--partition", Long.toString(item.partition()))
                            .with("--before", Long.toString(item.offset())),
                    result -> head + TopicShapes.deletion(result)));
        }
        return Translation.of(line, steps);
    }
}
