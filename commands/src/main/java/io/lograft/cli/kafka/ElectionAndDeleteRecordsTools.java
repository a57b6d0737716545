package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.TranslatedKafkaCommand.step;

import io.lograft.cli.kafka.TranslatedKafkaCommand.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Implements {@code kafka-leader-election.sh} and {@code kafka-delete-records.sh}, which both accept JSON files of
 * partitions. Pure.
 */
final class ElectionAndDeleteRecordsTools {
    private static final KafkaToolOptionParser ELECTION = new KafkaToolOptionParser("kafka-leader-election.sh")
            .values("election-type", "topic", "partition", "path-to-json-file")
            .flags("all-topic-partitions")
            .alias("admin.config", "command-config");

    private static final KafkaToolOptionParser DELETION =
            new KafkaToolOptionParser("kafka-delete-records.sh").values("offset-json-file");

    private ElectionAndDeleteRecordsTools() {}

    static TranslatedKafkaCommand elections(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = ELECTION.parse(arguments, lookups);
        String scope = line.action("topic", "all-topic-partitions", "path-to-json-file");
        if (scope.equals("topic")) {
            return TranslatedKafkaCommand.of(
                    line, elect(line, line.required("topic"), Optional.of(line.required("partition"))));
        }
        line.allowOnly(scope, "election-type");
        if (scope.equals("all-topic-partitions")) {
            return TranslatedKafkaCommand.of(
                    line,
                    lookups.topics(line).stream()
                            .map(name -> elect(line, name, Optional.empty()))
                            .toList());
        }
        return TranslatedKafkaCommand.of(
                line,
                PartitionJsonFileParser.readDistinct(line.required(scope), lookups).stream()
                        .map(item -> elect(line, item.topic(), Optional.of(Long.toString(item.partition()))))
                        .toList());
    }

    private static Step elect(KafkaToolCommandLine line, String topic, Optional<String> partition) {
        String type = line.required("election-type").toLowerCase(Locale.ROOT);
        if (!type.equals("preferred") && !type.equals("unclean")) {
            throw new KafkaToolUsageException("--election-type " + type + " is neither preferred nor unclean");
        }
        return step(
                        line.command("topic", "elect-leader")
                                .named(topic)
                                .with("--partition", partition)
                                .withIf(type.equals("unclean"), "--unclean"),
                        TopicsToolFormatter::elections)
                .harmlessIf(TopicsToolFormatter::areElectionsHeldOrNeedless);
    }

    static TranslatedKafkaCommand deletions(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = DELETION.parse(arguments, lookups);
        List<Step> steps = new ArrayList<>();
        for (PartitionJsonFileParser.Item item :
                PartitionJsonFileParser.read(line.required("offset-json-file"), lookups)) {
            String head =
                    steps.isEmpty() ? "Executing records delete operation\nRecords delete operation completed:\n" : "";
            steps.add(step(
                            line.command("topic", "delete-records")
                                    .named(item.topic())
                                    .with("--partition", Long.toString(item.partition()))
                                    .with("--before", Long.toString(item.offset())),
                            result -> head + TopicsToolFormatter.deletion(result))
                    .on(item.topic(), Long.toString(item.partition())));
        }
        return TranslatedKafkaCommand.of(line, steps);
    }
}
