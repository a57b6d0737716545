package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.Translation.step;

import io.lograft.cli.kafka.Translation.Shape;
import io.lograft.cli.kafka.Translation.Step;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code kafka-consumer-groups.sh}. Pure. */
final class GroupTools {
    private static final ToolSyntax GROUPS = new ToolSyntax("kafka-consumer-groups.sh")
            .flags("list", "describe", "delete", "reset-offsets")
            .flags("all-groups", "members", "offsets", "verbose", "all-topics", "dry-run", "execute", "export")
            .flags("to-earliest", "to-latest", "to-current")
            .optionalValues("state")
            .values("group", "topic", "to-offset", "to-datetime", "by-duration", "shift-by", "from-file")
            .passedOver("commands end by themselves where nobody answers", "timeout")
            .refused(
                    "single offsets are not deleted here; --reset-offsets moves them, and --delete takes the whole group",
                    "delete-offsets")
            .refused("\"lograft group list\" shows the kinds of groups", "type")
            .refused("patterns belong to consumers here", "validate-regex");

    /** Options of Kafka that have the same value here. */
    private static final Set<String> SAME = Set.of("to-offset", "to-datetime", "by-duration", "shift-by");

    private GroupTools() {}

    static Translation groups(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = GROUPS.parse(arguments);
        return switch (line.action("list", "describe", "delete", "reset-offsets")) {
            case "list" -> {
                Optional<Set<String>> states = line.last("state").map(GroupTools::states);
                yield Translation.of(
                        line,
                        step(
                                line.command("group", "list"),
                                json -> GroupShapes.names(json, line.has("state"), states.orElse(Set.of()))));
            }
            case "describe" -> {
                UnaryOperator<String> shape = line.has("state")
                        ? GroupShapes::state
                        : line.has("members")
                                ? json -> GroupShapes.members(json, line.has("verbose"))
                                : GroupShapes::offsets;
                yield each(
                        line,
                        surroundings,
                        group -> step(line.command("group", "describe", group), shape, GroupShapes::idle));
            }
            case "delete" ->
                each(
                        line,
                        surroundings,
                        group -> step(
                                line.command("group", "delete", group),
                                new Shape.Whole(output ->
                                        "Deletion of requested consumer groups ('" + group + "') was successful.\n")));
            default -> {
                UnaryOperator<String> shape = line.has("export") ? GroupShapes::exported : GroupShapes::moved;
                yield each(line, surroundings, group -> reset(line, group, surroundings, shape));
            }
        };
    }

    private static Set<String> states(String list) {
        return Stream.of(list.split(",", -1))
                .map(state -> state.strip().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    private static Translation each(
            ToolLine line, ToolLookups surroundings, java.util.function.Function<String, Step> step) {
        List<String> groups = line.has("all-groups") ? surroundings.groups(line) : line.all("group");
        if (groups.isEmpty() && !line.has("all-groups")) {
            throw new WrongToolUsageException("kafka-consumer-groups.sh needs --group or --all-groups");
        }
        return new Translation(groups.stream().map(step).toList(), line.notes());
    }

    private static Step reset(ToolLine line, String group, ToolLookups surroundings, UnaryOperator<String> shape) {
        ToolLine.Command command = line.command("group", "reset-offsets", group)
                .withIf(line.has("to-earliest"), "--to-earliest")
                .withIf(line.has("to-latest"), "--to-latest")
                .withIf(line.has("to-current"), "--shift-by", "0");
        SAME.stream().sorted().forEach(name -> command.with("--" + name, line.last(name)));
        line.last("from-file").ifPresent(file -> command.with("--to-offsets", offsets(surroundings.read(file))));
        boolean isByFile = line.has("from-file");
        return step(
                command.with("--topic", isByFile ? List.of() : line.all("topic"))
                        .withIf(line.has("all-topics") && !isByFile, "--all-topics")
                        .with(line.has("execute") && !line.has("dry-run") ? "--execute" : "--dry-run"),
                shape);
    }

    /** Lines {@code topic,partition,offset}, as {@code --export} prints them, in one word. */
    private static String offsets(String file) {
        Map<String, String> offsets = new LinkedHashMap<>();
        file.lines().map(String::strip).filter(line -> !line.isEmpty()).forEach(line -> {
            String[] parts = line.replace("\"", "").split(",", -1);
            if (parts.length != 3) {
                throw new WrongToolUsageException(
                        "--from-file has a line '" + line + "', which is not like orders,0,4");
            }
            offsets.put(parts[0].strip() + ":" + parts[1].strip(), parts[2].strip());
        });
        return offsets.entrySet().stream()
                .map(offset -> offset.getKey() + "=" + offset.getValue())
                .collect(Collectors.joining(","));
    }
}
