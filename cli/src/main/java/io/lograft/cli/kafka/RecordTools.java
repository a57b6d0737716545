package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.ClientOptions.BY_ITSELF;
import static io.lograft.cli.kafka.Translation.step;

import io.lograft.cli.kafka.Translation.Shape;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;

/**
 * Implements Kafka's console producer, console consumer and two perf test scripts, by translating their command lines
 * into Lograft's commands. Pure.
 */
final class RecordTools {
    private static final ToolSyntax PRODUCER = new ToolSyntax("kafka-console-producer.sh")
            .values("topic", "property", "reader-config", "command-property", "request-required-acks")
            .optionalValues("compression-codec")
            .alias("reader-property", "property")
            .alias("producer-property", "command-property")
            .alias("broker-list", "bootstrap-server")
            .ignored(BY_ITSELF, "sync", "timeout", "batch-size", "max-block-ms", "max-memory-bytes")
            .ignored(BY_ITSELF, "max-partition-memory-bytes", "message-send-max-retries", "metadata-expiry-ms")
            .ignored(BY_ITSELF, "request-timeout-ms", "retry-backoff-ms", "socket-buffer-size")
            .alias("producer.config", "command-config")
            .refused(
                    "lines are text here, or records in JSON for \"lograft produce TOPIC --input json\"",
                    "line-reader");

    private static final ToolSyntax CONSUMER = new ToolSyntax("kafka-console-consumer.sh")
            .readOnly()
            .values("topic", "include", "partition", "offset", "max-messages", "timeout-ms", "group", "property")
            .values("command-property", "formatter", "formatter-config", "key-deserializer", "value-deserializer")
            .flags("from-beginning")
            .alias("whitelist", "include")
            .alias("formatter-property", "property")
            .alias("consumer-property", "command-property")
            .values("isolation-level")
            .ignored("it has no effect here", "enable-systest-events", "new-consumer")
            .alias("consumer.config", "command-config")
            .refused("a record that cannot be read ends the command", "skip-message-on-error");

    private static final ToolSyntax PRODUCER_PERFORMANCE = new ToolSyntax("kafka-producer-perf-test.sh")
            .values("topic", "num-records", "record-size", "throughput", "payload-file")
            .manyValues("command-property")
            .alias("producer-props", "command-property")
            .ignored("the figures are printed at the end", "print-metrics", "reporting-interval")
            .alias("producer.config", "command-config")
            .refused("each line of a file is a record", "payload-delimiter", "payload-monotonic")
            .values("transactional-id", "transaction-duration-ms")
            .alias("transaction-id", "transactional-id")
            .refused("records are sent as they are due", "warmup-records");

    private static final ToolSyntax CONSUMER_PERFORMANCE = new ToolSyntax("kafka-consumer-perf-test.sh")
            .readOnly()
            .values("topic", "num-records", "timeout", "command-property")
            .flags("hide-header")
            .alias("messages", "num-records")
            .alias("broker-list", "bootstrap-server")
            .ignored(BY_ITSELF, "fetch-size", "socket-buffer-size", "threads", "num-fetch-threads")
            .ignored("it reads without a group, and commits nothing", "group")
            .ignored("it reads from the beginning; \"lograft perf latency\" measures new records", "from-latest")
            .ignored("the figures are printed at the end", "print-metrics", "show-detailed-stats")
            .ignored("the figures are printed at the end", "reporting-interval", "date-format")
            .alias("consumer.config", "command-config")
            .refused("it reads one topic, named by --topic", "include");

    private static final Set<String> FORMATTERS = Set.of("DefaultMessageFormatter", "DefaultMessageFormatter$");

    private RecordTools() {}

    static Translation produce(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = PRODUCER.parse(arguments, surroundings);
        String topic = line.needed("topic");
        ToolLine.Command command = line.command("produce", topic);
        addReaderOptions(line, command, properties(line.one("reader-config"), line.all("property"), surroundings));
        ClientOptions producer = new ClientOptions(line);
        producer.checkRecordsAreTheSame();
        producer.addProducerOptions(command);
        command.with(
                "--delivery-timeout",
                producer.take("delivery.timeout.ms").map(ms -> seconds("delivery.timeout.ms", ms)));
        producer.noteTheRest();
        return new Translation(line, new MissingTopic(topic), List.of(step(command, Shape.AS_IT_IS)));
    }

    /** Merges a file's properties with those of {@code --property}, which take precedence. */
    private static Map<String, String> properties(Optional<String> file, List<String> words, ToolLookups surroundings) {
        Map<String, String> properties = new LinkedHashMap<>();
        file.ifPresent(name -> properties.putAll(ToolSettings.ofFile(name, surroundings)));
        properties.putAll(ToolSettings.ofWords(words));
        return properties;
    }

    /**
     * Translates the line reader's properties into options. Values follow an equals sign, because a separator may look
     * like an option.
     */
    private static void addReaderOptions(ToolLine line, ToolLine.Command command, Map<String, String> reader) {
        boolean hasKeys = ToolSettings.takeFlag(reader, "parse.key", false);
        boolean hasHeaders = ToolSettings.takeFlag(reader, "parse.headers", false);
        boolean isStrict = !ToolSettings.takeFlag(reader, "ignore.error", false);
        BiConsumer<String, String> option = (name, otherwise) -> Optional.ofNullable(reader.remove(name))
                .or(() -> Optional.ofNullable(otherwise))
                .ifPresent(value -> command.with("--" + name.replace('.', '-') + "=" + value));
        if (hasKeys) {
            option.accept("key.separator", "\t");
        }
        if (hasHeaders) {
            option.accept("headers.delimiter", "\t");
            option.accept("headers.separator", null);
            option.accept("headers.key.separator", null);
        }
        option.accept("null.marker", null);
        command.withIf(isStrict && (hasKeys || hasHeaders), "--strict");
        if (!reader.isEmpty()) {
            line.notes()
                    .add(String.join(", ", reader.keySet()) + " ignored, as in Kafka: --property is for parse.key=true,"
                            + " parse.headers=true and their separators");
        }
    }

    static Translation consume(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = CONSUMER.parse(arguments, surroundings);
        if (line.has("topic") == line.has("include")) {
            throw new WrongToolUsageException("kafka-console-consumer.sh needs --topic or --include, and not both");
        }
        line.ignoreWith("offset", "from-beginning");
        ClientOptions consumer = new ClientOptions(line);
        Optional<String> group = group(line, consumer);
        ConsoleFormat format = format(line, surroundings);
        ToolLine.Command command = line.command("consume")
                .with(line.all("topic").toArray(String[]::new))
                .with("--include", line.one("include"))
                .withIf(isFromBeginning(line, consumer, group.isPresent()), "--from-beginning")
                .with("--partition", line.one("partition"))
                .with("--offset", line.one("offset"))
                .with("--max-messages", line.one("max-messages"))
                .with("--timeout-ms", line.one("timeout-ms"))
                .with("--group", group)
                .withIf(!consumer.takeFlag("enable.auto.commit", true) && group.isPresent(), "--no-commit")
                .with("--isolation", isolation(line, consumer));
        List<String> created = consumer.takeFlag("allow.auto.create.topics", true) ? line.all("topic") : List.of();
        consumer.noteTheRest();
        return new Translation(
                line,
                (clients, out) -> created.forEach(topic -> new MissingTopic(topic).run(clients, out)),
                List.of(step(command, new Shape.Records(format))));
    }

    /** Unlike {@code lograft consume}, Kafka's consumer reads uncommitted records by default. */
    private static String isolation(ToolLine line, ClientOptions consumer) {
        Optional<String> setting = consumer.take("isolation.level");
        String level = line.one("isolation-level").or(() -> setting).orElse("read_uncommitted");
        return switch (level.toLowerCase(Locale.ROOT)) {
            case "read_committed" -> "committed";
            case "read_uncommitted" -> "uncommitted";
            default ->
                throw new WrongToolUsageException(
                        "the isolation level " + level + " is neither read_committed nor read_uncommitted");
        };
    }

    static Optional<String> group(ToolLine line, ClientOptions consumer) {
        Optional<String> setting = consumer.take("group.id").filter(id -> !id.isEmpty());
        Optional<String> option = line.one("group");
        if (option.isPresent() && setting.isPresent() && !option.equals(setting)) {
            throw new WrongToolUsageException(
                    "--group " + option.get() + " and group.id=" + setting.get() + " name different groups");
        }
        return option.or(() -> setting);
    }

    private static boolean isFromBeginning(ToolLine line, ClientOptions consumer, boolean hasGroup) {
        Optional<String> setting = consumer.take("auto.offset.reset").map(value -> value.toLowerCase(Locale.ROOT));
        // Without a group nothing is committed, so an option may override the setting.
        if (!hasGroup && (line.has("offset") || line.has("from-beginning"))) {
            setting.filter(value -> line.has("offset") || !value.equals("earliest"))
                    .ifPresent(value -> line.notes().add("auto.offset.reset ignored: an option says where to begin"));
            return line.has("from-beginning");
        }
        String reset = setting.orElse(line.has("from-beginning") ? "earliest" : "latest");
        if (!reset.equals("earliest") && !reset.equals("latest")) {
            throw new WrongToolUsageException("auto.offset.reset=" + reset + ": only earliest and latest are supported;"
                    + " \"lograft consume TOPIC --timestamp T\" begins at a time");
        }
        if (line.has("from-beginning") && reset.equals("latest")) {
            throw new WrongToolUsageException("--from-beginning and auto.offset.reset=latest exclude each other");
        }
        return reset.equals("earliest") && !line.has("offset");
    }

    static ConsoleFormat format(ToolLine line, ToolLookups surroundings) {
        line.one("formatter")
                .filter(name -> !FORMATTERS.contains(name.substring(name.lastIndexOf('.') + 1)))
                .ifPresent(name -> {
                    throw new WrongToolUsageException("--formatter " + name + " is not supported: leave it out, or use"
                            + " \"lograft consume TOPIC --format F\"");
                });
        // As in Kafka, a name alone has an empty value.
        List<String> words = line.all("property").stream()
                .map(word -> word.contains("=") ? word : word + "=")
                .toList();
        Map<String, String> properties = properties(line.one("formatter-config"), words, surroundings);
        for (String name : List.of("key", "value")) {
            line.one(name + "-deserializer").ifPresent(type -> properties.put(name + ".deserializer", type));
        }
        return new ConsoleFormat(properties);
    }

    static Translation measureProducer(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = PRODUCER_PERFORMANCE.parse(arguments, surroundings);
        ClientOptions producer = new ClientOptions(line);
        double rate = number("--throughput", line.one("throughput").orElse("-1"));
        ToolLine.Command command = line.command("perf", "produce", line.needed("topic"))
                .with("--records", line.needed("num-records"))
                .with("--size", line.one("record-size"))
                .with("--file", line.one("payload-file"))
                .withIf(rate > 0, "--rate", line.one("throughput").orElse(""))
                .with("--batch-bytes", producer.take("batch.size"))
                .with("--transactional-id", transactionalId(line, producer))
                .with("--transaction-ms", line.one("transaction-duration-ms"));
        producer.addProducerOptions(command);
        producer.noteTheRest();
        return new Translation(
                line, new MissingTopic(line.needed("topic")), List.of(step(command, PerformanceShapes::produced)));
    }

    /** As in Kafka, a duration alone turns transactions on, with an id that fences no other run. */
    private static Optional<String> transactionalId(ToolLine line, ClientOptions producer) {
        Optional<String> setting = producer.take("transactional.id").filter(id -> !id.isEmpty());
        return line.one("transactional-id")
                .or(() -> setting)
                .or(() -> line.one("transaction-duration-ms").map(ms -> "performance-producer-" + UUID.randomUUID()));
    }

    static Translation measureConsumer(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = CONSUMER_PERFORMANCE.parse(arguments, surroundings);
        new ClientOptions(line).noteTheRest();
        Optional<String> idleSeconds = line.one("timeout").map(ms -> seconds("--timeout", ms));
        return Translation.of(
                line,
                step(
                        line.command("perf", "consume", line.needed("topic"))
                                .with("--records", line.needed("num-records"))
                                .with("--idle-seconds", idleSeconds),
                        result -> PerformanceShapes.consumed(result, !line.has("hide-header"), Instant.now())));
    }

    /** Converts milliseconds to whole seconds, rounding up. */
    private static String seconds(String name, String ms) {
        return Long.toString(Math.max(1, (long) Math.ceil(number(name, ms) / 1000)));
    }

    private static double number(String name, String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new WrongToolUsageException(name + " " + text + " is not a number");
        }
    }
}
