package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.Translation.step;

import io.lograft.cli.Result;
import io.lograft.cli.kafka.Translation.Shape;
import io.lograft.cli.kafka.Translation.Step;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Implements {@code kafka-consumer-groups.sh}, by translating its command line into {@code lograft group} commands.
 * Pure.
 */
final class GroupTools {
    private static final ToolSyntax GROUPS = new ToolSyntax("kafka-consumer-groups.sh")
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

    private GroupTools() {}

    static Translation groups(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = GROUPS.parse(arguments, surroundings);
        line.atMostOne("group", "all-groups");
        return switch (line.action("list", "describe", "delete", "reset-offsets", "delete-offsets")) {
            case "list" -> list(line);
            case "describe" -> describe(line, surroundings);
            case "delete" -> delete(line, surroundings);
            case "delete-offsets" -> deleteOffsets(line);
            default -> reset(line, surroundings);
        };
    }

    private static Translation list(ToolLine line) {
        line.ignoreWith("list", "members", "offsets", "all-topics", "dry-run", "execute", "export");
        line.only("list", "state", "all-groups", "verbose");
        Set<String> states = line.all("state").stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(state -> state.strip().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        return Translation.of(
                line,
                step(line.command("group", "list"), result -> GroupShapes.names(result, line.has("state"), states)));
    }

    private static Translation describe(ToolLine line, ToolLookups surroundings) {
        line.ignoreWith("describe", "dry-run", "execute", "export");
        line.only("describe", "group", "all-groups", "all-topics", "state", "members", "offsets", "verbose");
        line.ignoreWith("state", "members", "offsets");
        line.ignoreWith("members", "offsets");
        if (!line.all("state").isEmpty()) {
            throw new WrongToolUsageException("--state takes a value only with --list");
        }
        Function<Result, String> shape = line.has("state")
                ? GroupShapes::state
                : line.has("members")
                        ? result -> GroupShapes.members(result, line.has("verbose"))
                        : GroupShapes::offsets;
        return each(
                line,
                named(line, surroundings),
                group -> step(line.command("group", "describe", group), shape, GroupShapes::idle));
    }

    private static Translation delete(ToolLine line, ToolLookups surroundings) {
        line.ignoreWith("delete", "verbose");
        line.only("delete", "group", "all-groups", "all-topics", "execute");
        return each(
                line,
                named(line, surroundings),
                group -> step(
                        line.command("group", "delete", group),
                        new Shape.Sentence(
                                "Deletion of requested consumer groups ('" + group + "') was successful.\n")));
    }

    private static Translation deleteOffsets(ToolLine line) {
        line.only("delete-offsets", "group", "topic", "execute");
        if (!line.has("topic")) {
            throw new WrongToolUsageException("--delete-offsets needs --topic");
        }
        return Translation.by(line, new OffsetDeletion(line.needed("group"), line.all("topic")));
    }

    private static List<String> named(ToolLine line, ToolLookups surroundings) {
        return line.action("group", "all-groups").equals("group") ? line.all("group") : surroundings.groups(line);
    }

    private static Translation each(ToolLine line, List<String> groups, Function<String, Step> step) {
        return Translation.of(line, groups.stream().distinct().map(step).toList());
    }

    private static Translation reset(ToolLine line, ToolLookups surroundings) {
        line.atMostOne("reset-offsets", "state");
        line.ignoreWith("reset-offsets", "members");
        line.ignoreWith("dry-run", "execute");
        line.atMostOne("topic", "all-topics");
        String target = line.action(TARGETS);
        List<String> groups = named(line, surroundings);
        if (target.equals("from-file")) {
            return resetFromFile(line, groups, surroundings);
        }
        if (!line.has("topic") && !line.has("all-topics")) {
            throw new WrongToolUsageException("--reset-offsets needs --topic or --all-topics");
        }
        String[] to = switch (target) {
            case "to-earliest", "to-latest" -> new String[] {"--" + target};
            case "to-current" -> new String[] {"--shift-by", "0"};
            default -> new String[] {"--" + target, line.needed(target)};
        };
        return each(
                line,
                groups,
                group -> move(
                        line,
                        line.command("group", "reset-offsets", group)
                                .with(to)
                                .with("--topic", line.all("topic"))
                                .withIf(line.has("all-topics"), "--all-topics")));
    }

    /** Resets offsets from a file, using only its rows for the groups and topics on the command line. */
    private static Translation resetFromFile(ToolLine line, List<String> groups, ToolLookups surroundings) {
        String file = line.needed("from-file");
        List<ResetFile.Row> rows = ResetFile.read(file, surroundings.read(file), line.all("group")).stream()
                .filter(row -> !line.has("topic") || line.all("topic").stream().anyMatch(topic -> names(topic, row)))
                .toList();
        Function<String, String> offsets = group -> rows.stream()
                .filter(row -> row.group().equals(group))
                .map(row -> row.topic() + ":" + row.partition() + "=" + row.offset())
                .collect(Collectors.joining(","));
        for (String group : line.all("group")) {
            if (offsets.apply(group).isEmpty()) {
                throw new WrongToolUsageException(
                        file + " has no offset for group " + group + (line.has("topic") ? " in these topics" : ""));
            }
        }
        List<String> missing = rows.stream()
                .map(ResetFile.Row::group)
                .filter(group -> line.has("all-groups") && !groups.contains(group))
                .distinct()
                .toList();
        if (!missing.isEmpty()) {
            line.notes().add("groups of " + file + " that do not exist are ignored; name them by --group: " + missing);
        }
        return each(
                line,
                groups.stream().filter(group -> !offsets.apply(group).isEmpty()).toList(),
                group -> move(
                        line, line.command("group", "reset-offsets", group, "--to-offsets", offsets.apply(group))));
    }

    /** Returns whether a {@code --topic} value, like {@code orders} or {@code orders:0,3}, covers the row. */
    private static boolean names(String topic, ResetFile.Row row) {
        String[] parts = topic.split(":", 2);
        return parts[0].equals(row.topic())
                && (parts.length == 1 || OffsetTool.numbers(parts[1]).contains(row.partition()));
    }

    private static Step move(ToolLine line, ToolLine.Command command) {
        boolean isWithGroup = line.all("group").size() != 1;
        Function<Result, String> shape =
                line.has("export") ? result -> GroupShapes.exported(result, isWithGroup) : GroupShapes::moved;
        return step(
                command.with(line.has("execute") ? "--execute" : "--dry-run"),
                shape,
                result -> line.has("execute") || line.has("dry-run") || line.has("export")
                        ? ""
                        : "note: nothing was changed; --execute does that\n");
    }
}
