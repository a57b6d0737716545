package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.TranslatedKafkaCommand.step;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Output;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Step;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Implements {@code kafka-consumer-groups.sh}, by translating its command line into {@code lograft group} commands.
 * Pure.
 */
final class ConsumerGroupsTool {
    private static final KafkaToolOptionParser GROUPS = new KafkaToolOptionParser("kafka-consumer-groups.sh")
            .flags("list", "describe", "delete", "reset-offsets", "delete-offsets")
            .flags("all-groups", "members", "offsets", "verbose", "all-topics", "dry-run", "execute", "export")
            .flags("to-earliest", "to-latest", "to-current")
            .optionalValues("state")
            .values("group", "topic", "to-offset", "to-datetime", "by-duration", "shift-by", "from-file")
            .ignored("commands end by themselves if no broker answers", "timeout")
            .refused("\"lograft group list\" shows the kinds of groups", "type")
            .refused("patterns belong to consumers here", "validate-regex");

    private static final String[] TARGETS = {
        "to-earliest", "to-latest", "to-current", "to-offset", "to-datetime", "by-duration", "shift-by", "from-file"
    };

    private ConsumerGroupsTool() {}

    static TranslatedKafkaCommand groups(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = GROUPS.parse(arguments, lookups);
        line.atMostOne("group", "all-groups");
        return switch (line.action("list", "describe", "delete", "reset-offsets", "delete-offsets")) {
            case "list" -> list(line);
            case "describe" -> describe(line, lookups);
            case "delete" -> delete(line, lookups);
            case "delete-offsets" -> deleteOffsets(line);
            default -> reset(line, lookups);
        };
    }

    private static TranslatedKafkaCommand list(KafkaToolCommandLine line) {
        line.ignoreWith("list", "members", "offsets", "all-topics", "dry-run", "execute", "export");
        line.allowOnly("list", "state", "all-groups", "verbose");
        Set<String> states = line.choices(
                "state",
                "PreparingRebalance",
                "CompletingRebalance",
                "Stable",
                "Dead",
                "Empty",
                "Assigning",
                "Reconciling");
        return TranslatedKafkaCommand.of(
                line,
                step(
                        line.command("group", "list"),
                        result -> ConsumerGroupsToolFormatter.names(result, line.has("state"), states)));
    }

    private static TranslatedKafkaCommand describe(KafkaToolCommandLine line, KafkaToolLookups lookups) {
        line.ignoreWith("describe", "dry-run", "execute", "export");
        line.allowOnly("describe", "group", "all-groups", "all-topics", "state", "members", "offsets", "verbose");
        line.ignoreWith("state", "members", "offsets");
        line.ignoreWith("members", "offsets");
        if (!line.all("state").isEmpty()) {
            throw new KafkaToolUsageException("--state takes a value only with --list");
        }
        Function<CliCommandResult, String> shape = line.has("state")
                ? ConsumerGroupsToolFormatter::state
                : line.has("members")
                        ? result -> ConsumerGroupsToolFormatter.members(result, line.has("verbose"))
                        : ConsumerGroupsToolFormatter::offsets;
        return each(
                line,
                named(line, lookups),
                group ->
                        step(line.command("group", "describe").named(group), shape, ConsumerGroupsToolFormatter::idle));
    }

    private static TranslatedKafkaCommand delete(KafkaToolCommandLine line, KafkaToolLookups lookups) {
        line.ignoreWith("delete", "verbose");
        line.allowOnly("delete", "group", "all-groups", "all-topics", "execute");
        return each(
                line,
                named(line, lookups),
                group -> step(
                        line.command("group", "delete").named(group),
                        new Output.FixedText(
                                "Deletion of requested consumer groups ('" + group + "') was successful.\n")));
    }

    private static TranslatedKafkaCommand deleteOffsets(KafkaToolCommandLine line) {
        line.allowOnly("delete-offsets", "group", "topic", "execute");
        if (!line.has("topic")) {
            throw new KafkaToolUsageException("--delete-offsets needs --topic");
        }
        return TranslatedKafkaCommand.by(line, new DeleteGroupOffsetsTool(line.required("group"), line.all("topic")));
    }

    private static List<String> named(KafkaToolCommandLine line, KafkaToolLookups lookups) {
        return line.action("group", "all-groups").equals("group") ? line.all("group") : lookups.groups(line);
    }

    private static TranslatedKafkaCommand each(
            KafkaToolCommandLine line, List<String> groups, Function<String, Step> step) {
        return TranslatedKafkaCommand.of(
                line, groups.stream().distinct().map(step).toList());
    }

    private static TranslatedKafkaCommand reset(KafkaToolCommandLine line, KafkaToolLookups lookups) {
        line.atMostOne("reset-offsets", "state");
        line.ignoreWith("reset-offsets", "members");
        line.ignoreWith("dry-run", "execute");
        line.atMostOne("topic", "all-topics");
        String target = line.action(TARGETS);
        List<String> groups = named(line, lookups);
        if (target.equals("from-file")) {
            return resetFromFile(line, groups, lookups);
        }
        if (!line.has("topic") && !line.has("all-topics")) {
            throw new KafkaToolUsageException("--reset-offsets needs --topic or --all-topics");
        }
        String[] to = switch (target) {
            case "to-earliest", "to-latest" -> new String[] {"--" + target};
            case "to-current" -> new String[] {"--shift-by", "0"};
            default -> new String[] {"--" + target, line.required(target)};
        };
        return each(
                line,
                groups,
                group -> move(
                        line,
                        line.command("group", "reset-offsets")
                                .named(group)
                                .with(to)
                                .with("--topic", line.all("topic"))
                                .withIf(line.has("all-topics"), "--all-topics")));
    }

    /** Resets offsets from a file, using only its rows for the groups and topics on the command line. */
    private static TranslatedKafkaCommand resetFromFile(
            KafkaToolCommandLine line, List<String> groups, KafkaToolLookups lookups) {
        String file = line.required("from-file");
        List<OffsetResetCsv.Row> rows = OffsetResetCsv.read(file, lookups.read(file), line.all("group")).stream()
                .filter(row -> !line.has("topic") || line.all("topic").stream().anyMatch(topic -> names(topic, row)))
                .toList();
        Map<String, String> offsets = rows.stream()
                .collect(Collectors.groupingBy(
                        OffsetResetCsv.Row::group,
                        Collectors.mapping(
                                row -> row.topic() + ":" + row.partition() + "=" + row.offset(),
                                Collectors.joining(","))));
        for (String group : line.all("group")) {
            if (!offsets.containsKey(group)) {
                throw new KafkaToolUsageException(
                        file + " has no offset for group " + group + (line.has("topic") ? " in these topics" : ""));
            }
        }
        List<String> missing = rows.stream()
                .map(OffsetResetCsv.Row::group)
                .distinct()
                .filter(group -> line.has("all-groups") && !groups.contains(group))
                .toList();
        if (!missing.isEmpty()) {
            line.notes().add("groups of " + file + " that do not exist are ignored; name them by --group: " + missing);
        }
        return each(
                line,
                groups.stream().filter(offsets::containsKey).toList(),
                group -> move(
                        line,
                        line.command("group", "reset-offsets").named(group).with("--to-offsets", offsets.get(group))));
    }

    /** Returns whether a {@code --topic} value, like {@code orders} or {@code orders:0,3}, covers the row. */
    private static boolean names(String topic, OffsetResetCsv.Row row) {
        String[] parts = topic.split(":", 2);
        return parts[0].equals(row.topic())
                && (parts.length == 1 || GetOffsetsTool.numbers(parts[1]).contains(row.partition()));
    }

    private static Step move(KafkaToolCommandLine line, KafkaToolCommandLine.Command command) {
        boolean isWithGroup = line.all("group").size() != 1;
        command.with(line.has("execute") ? "--execute" : "--dry-run");
        if (line.has("export")) {
            return step(
                    command,
                    new Output.Formatted(
                            result -> ConsumerGroupsToolFormatter.exported(result, isWithGroup),
                            result -> "",
                            OffsetResetCsv::print));
        }
        return step(
                command,
                ConsumerGroupsToolFormatter::moved,
                result -> line.has("execute") || line.has("dry-run")
                        ? ""
                        : "note: nothing was changed; --execute does that\n");
    }
}
