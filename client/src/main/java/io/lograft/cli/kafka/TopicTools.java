package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.Translation.step;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.lograft.cli.kafka.Translation.Shape;
import io.lograft.cli.kafka.Translation.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The tools for topics: {@code kafka-topics.sh}, {@code kafka-configs.sh}, {@code kafka-get-offsets.sh} and others.
 * Pure.
 */
final class TopicTools {
    /** The characters of a topic's name; anything else in one makes it a pattern. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]+");

    private static final ToolSyntax TOPICS = new ToolSyntax("kafka-topics.sh")
            .flags("create", "list", "describe", "alter", "delete", "if-not-exists", "if-exists", "exclude-internal")
            .flags("under-replicated-partitions", "unavailable-partitions", "under-min-isr-partitions")
            .flags("at-min-isr-partitions", "topics-with-overrides")
            .values("topic", "partitions", "replication-factor", "config", "delete-config")
            .passedOver("nothing asks before it deletes", "force")
            .passedOver("all topics come in one answer", "partition-size-limit-per-response")
            .refused(
                    "create the topic without it, and place its replicas by kafka-reassign-partitions.sh",
                    "replica-assignment")
            .refused("topics are named here, by --topic", "topic-id", "topic-id-type");

    private static final ToolSyntax CONFIGS = new ToolSyntax("kafka-configs.sh")
            .flags("alter", "describe", "all")
            .values("entity-type", "entity-name", "topic", "add-config", "add-config-file", "delete-config")
            .passedOver("nothing asks before it changes", "force")
            .refused("the settings of a broker stand in its file", "broker", "broker-defaults", "broker-logger")
            .refused(
                    "use lograft security, or Kafka's own kafka-configs",
                    "client",
                    "client-defaults",
                    "user",
                    "user-defaults",
                    "ip")
            .refused(
                    "use lograft security, or Kafka's own kafka-configs",
                    "ip-defaults",
                    "entity-default",
                    "client-metrics")
            .refused("groups have no settings here", "group");

    private static final ToolSyntax OFFSETS = new ToolSyntax("kafka-get-offsets.sh")
            .values("topic", "partitions", "topic-partitions", "time")
            .flags("exclude-internal-topics")
            .alias("broker-list", "bootstrap-server")
            .passedOver("each partition has one newest offset", "offsets", "max-wait-ms");

    private static final ToolSyntax ELECTION = new ToolSyntax("kafka-leader-election.sh")
            .values("election-type", "topic", "partition", "path-to-json-file")
            .flags("all-topic-partitions")
            .refused("use --command-config", "admin.config");

    private static final ToolSyntax DELETION = new ToolSyntax("kafka-delete-records.sh").values("offset-json-file");

    private TopicTools() {}

    static Translation topics(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = TOPICS.parse(arguments);
        return switch (line.action("create", "list", "describe", "alter", "delete")) {
            case "create" ->
                Translation.of(
                        line,
                        step(
                                line.command("topic", "create", line.needed("topic"))
                                        .with("--partitions", line.last("partitions"))
                                        .with("--replicas", line.last("replication-factor"))
                                        .with("--config", line.all("config"))
                                        .withIf(line.has("if-not-exists"), "--if-not-exists"),
                                new Shape.Whole(output -> output.startsWith("created ")
                                        ? "Created topic " + line.needed("topic") + ".\n"
                                        : "")));
            case "list" -> {
                Pattern asked = line.last("topic").map(TopicTools::pattern).orElse(Pattern.compile(".*"));
                boolean isWithInternal = !line.has("exclude-internal");
                yield Translation.of(
                        line,
                        step(
                                line.command("topic", "list"),
                                json -> TopicShapes.names(json, asked.asMatchPredicate(), isWithInternal)));
            }
            case "describe" -> {
                TopicShapes.Choice choice = TopicShapes.Choice.of(line);
                yield describe(line, names(line, surroundings), json -> TopicShapes.description(json, choice));
            }
            case "alter" -> alter(line, names(line, surroundings));
            default ->
                new Translation(
                        names(line, surroundings).stream()
                                .map(name -> step(
                                        line.command("topic", "delete", name)
                                                .withIf(line.has("if-exists"), "--if-exists"),
                                        Shape.NOTHING))
                                .toList(),
                        line.notes());
        };
    }

    private static Translation alter(ToolLine line, List<String> names) {
        List<Step> steps = new ArrayList<>();
        for (String name : names) {
            line.last("partitions")
                    .ifPresent(count -> steps.add(
                            step(line.command("topic", "add-partitions", name, "--to", count), Shape.NOTHING)));
            if (line.has("config") || line.has("delete-config")) {
                steps.add(step(
                        line.command("topic", "alter", name)
                                .with("--config", line.all("config"))
                                .with("--remove", line.all("delete-config")),
                        Shape.NOTHING));
            }
        }
        if (steps.isEmpty()) {
            throw new WrongToolUsageException("kafka-topics.sh --alter needs --topic and --partitions");
        }
        return new Translation(steps, line.notes());
    }

    static Translation configs(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = CONFIGS.parse(arguments);
        String type = line.last("entity-type").orElse("topics");
        if (!type.equals("topics")) {
            throw new WrongToolUsageException(
                    "--entity-type " + type + ": only topics have settings that change while"
                            + " brokers run; those of a broker stand in its file, and users and quotas are for lograft security");
        }
        Optional<String> topic = line.last("topic", "entity-name");
        if (line.action("alter", "describe").equals("describe")) {
            return describe(
                    line, topic.map(List::of).orElseGet(() -> surroundings.topics(line)), TopicShapes::settings);
        }
        List<String> added = new ArrayList<>();
        line.all("add-config").forEach(list -> added.addAll(settings(list)));
        line.last("add-config-file")
                .ifPresent(file -> surroundings
                        .read(file)
                        .lines()
                        .map(String::strip)
                        .filter(text -> !text.isEmpty() && !text.startsWith("#"))
                        .forEach(added::add));
        List<String> removed = line.all("delete-config").stream()
                .flatMap(list -> Pattern.compile(",").splitAsStream(list))
                .toList();
        String name =
                topic.orElseThrow(() -> new WrongToolUsageException("kafka-configs.sh --alter needs --entity-name"));
        return Translation.of(
                line,
                step(
                        line.command("topic", "alter", name)
                                .with("--config", added)
                                .with("--remove", removed),
                        new Shape.Whole(output -> "Completed updating config for topic " + name + ".\n")));
    }

    /** Parts {@code a=1,b=[x,y]}, where brackets hold a value with commas. */
    private static List<String> settings(String list) {
        List<String> settings = new ArrayList<>();
        for (String part : list.split(",(?![^\\[]*])", -1)) {
            int equals = part.indexOf('=');
            if (equals < 1) {
                throw new WrongToolUsageException("--add-config '" + part + "' is not KEY=VALUE");
            }
            String value = part.substring(equals + 1).strip();
            boolean isList = value.startsWith("[") && value.endsWith("]");
            settings.add(part.substring(0, equals).strip() + "="
                    + (isList ? value.substring(1, value.length() - 1) : value));
        }
        return settings;
    }

    static Translation offsets(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = OFFSETS.parse(arguments);
        boolean isStart = switch (line.last("time").orElse("latest")) {
            case "-1", "latest" -> false;
            case "-2", "earliest" -> true;
            default ->
                throw new WrongToolUsageException("--time takes latest (-1) and earliest (-2); for another time"
                        + " \"lograft consume TOPIC --timestamp T --max-messages 1 -o json\" tells it");
        };
        Map<String, Set<Integer>> asked = new LinkedHashMap<>();
        Set<Integer> numbers = line.last("partitions").map(TopicTools::numbers).orElse(Set.of());
        if (line.has("topic-partitions")) {
            for (String part : line.needed("topic-partitions").split(",", -1)) {
                int colon = part.lastIndexOf(':');
                matching(colon < 0 ? part : part.substring(0, colon), line, surroundings)
                        .forEach(name -> asked.put(name, colon < 0 ? Set.of() : numbers(part.substring(colon + 1))));
            }
        } else {
            names(line, surroundings).forEach(name -> asked.put(name, numbers));
        }
        return describe(line, List.copyOf(asked.keySet()), json -> TopicShapes.offsets(json, asked, isStart));
    }

    private static Set<Integer> numbers(String list) {
        try {
            return Set.copyOf(Pattern.compile(",")
                    .splitAsStream(list)
                    .map(Integer::valueOf)
                    .toList());
        } catch (NumberFormatException e) {
            throw new WrongToolUsageException("'" + list + "' are no numbers of partitions like 0,3");
        }
    }

    static Translation elections(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = ELECTION.parse(arguments);
        boolean isUnclean = line.needed("election-type").equalsIgnoreCase("unclean");
        List<Step> steps = new ArrayList<>();
        if (line.has("path-to-json-file")) {
            for (JsonObject partition : partitions(surroundings.read(line.needed("path-to-json-file")))) {
                steps.add(elect(line, text(partition, "topic"), isUnclean, Optional.of(text(partition, "partition"))));
            }
        } else if (line.has("all-topic-partitions")) {
            surroundings.topics(line).forEach(name -> steps.add(elect(line, name, isUnclean, Optional.empty())));
        } else {
            steps.add(elect(line, line.needed("topic"), isUnclean, Optional.of(line.needed("partition"))));
        }
        return new Translation(steps, line.notes());
    }

    private static Step elect(ToolLine line, String topic, boolean isUnclean, Optional<String> partition) {
        return step(
                        line.command("topic", "elect-leader", topic)
                                .with("--partition", partition)
                                .withIf(isUnclean, "--unclean"),
                        TopicShapes::elections)
                .withFailuresShown();
    }

    static Translation deletions(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = DELETION.parse(arguments);
        List<Step> steps = new ArrayList<>();
        for (JsonObject partition : partitions(surroundings.read(line.needed("offset-json-file")))) {
            String head =
                    steps.isEmpty() ? "Executing records delete operation\nRecords delete operation completed:\n" : "";
            steps.add(step(
                    line.command("topic", "delete-records", text(partition, "topic"))
                            .with("--partition", text(partition, "partition"))
                            .with("--before", text(partition, "offset")),
                    json -> head + TopicShapes.deletion(json)));
        }
        return new Translation(steps, line.notes());
    }

    /** The partitions of a file as Kafka's tools take it. */
    static List<JsonObject> partitions(String file) {
        List<JsonObject> partitions = new ArrayList<>();
        for (JsonElement element : Documents.array(file, "partitions")) {
            partitions.add(element.getAsJsonObject());
        }
        return partitions;
    }

    private static String text(JsonObject partition, String name) {
        if (!partition.has(name)) {
            throw new WrongToolUsageException("a partition of the file has no " + name);
        }
        return partition.get(name).getAsString();
    }

    private static Translation describe(ToolLine line, List<String> names, UnaryOperator<String> shape) {
        return names.isEmpty()
                ? new Translation(List.of(), line.notes())
                : Translation.of(
                        line, step(line.command("topic", "describe").with(names.toArray(String[]::new)), shape));
    }

    /** The topics that {@code --topic} names, which may be a pattern; all without it. */
    private static List<String> names(ToolLine line, ToolLookups surroundings) {
        Optional<String> asked = line.last("topic");
        if (asked.isEmpty() && (line.has("alter") || line.has("delete"))) {
            throw new WrongToolUsageException(line.tool() + " needs --topic");
        }
        return asked.isEmpty() ? surroundings.topics(line) : matching(asked.get(), line, surroundings);
    }

    private static List<String> matching(String asked, ToolLine line, ToolLookups surroundings) {
        if (NAME.matcher(asked).matches()) {
            return List.of(asked);
        }
        Pattern pattern = pattern(asked);
        List<String> found = surroundings.topics(line).stream()
                .filter(pattern.asMatchPredicate())
                .toList();
        if (found.isEmpty() && !line.has("if-exists")) {
            throw new WrongToolUsageException("no topic matches '" + asked + "'");
        }
        return found;
    }

    /** Kafka takes commas between alternatives. */
    private static Pattern pattern(String text) {
        try {
            return Pattern.compile(text.strip().replace(',', '|'));
        } catch (PatternSyntaxException e) {
            throw new WrongToolUsageException("--topic '" + text + "' is neither a name nor a pattern");
        }
    }
}
