package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.Translation.step;

import io.lograft.cli.kafka.Translation.Shape;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The tools that write and read records: the console producer and consumer, and the two that measure. Pure. */
final class RecordTools {
    private static final String BY_ITSELF = "the client here does that by itself";

    private static final ToolSyntax PRODUCER = new ToolSyntax("kafka-console-producer.sh")
            .values("topic", "property", "producer-property", "request-required-acks")
            .optionalValues("compression-codec")
            .alias("reader-property", "property")
            .alias("command-property", "producer-property")
            .alias("broker-list", "bootstrap-server")
            .passedOver(BY_ITSELF, "sync", "timeout", "batch-size", "max-block-ms", "max-memory-bytes")
            .passedOver(BY_ITSELF, "max-partition-memory-bytes", "message-send-max-retries", "metadata-expiry-ms")
            .passedOver(BY_ITSELF, "request-timeout-ms", "retry-backoff-ms", "socket-buffer-size")
            .values("producer.config")
            .refused(
                    "lines are text here, or records in JSON for \"lograft produce TOPIC --input json\"", "line-reader")
            .refused(
                    "lines are text here, or records in JSON for \"lograft produce TOPIC --input json\"",
                    "reader-config");

    private static final ToolSyntax CONSUMER = new ToolSyntax("kafka-console-consumer.sh")
            .values("topic", "include", "partition", "offset", "max-messages", "timeout-ms", "group", "property")
            .values("consumer-property", "formatter", "key-deserializer", "value-deserializer")
            .flags("from-beginning")
            .alias("whitelist", "include")
            .alias("formatter-property", "property")
            .alias("command-property", "consumer-property")
            .passedOver("there are no transactions, so both levels are the same", "isolation-level")
            .passedOver("nothing here counts on it", "enable-systest-events", "new-consumer")
            .values("consumer.config")
            .refused("name its settings by --property", "formatter-config")
            .refused("a record that cannot be read ends the command", "skip-message-on-error");

    private static final ToolSyntax PRODUCER_PERFORMANCE = new ToolSyntax("kafka-producer-perf-test.sh")
            .values("topic", "num-records", "record-size", "throughput", "payload-file")
            .values("producer-props")
            .alias("command-property", "producer-props")
            .passedOver("the figures are printed at the end", "print-metrics", "reporting-interval")
            .values("producer.config")
            .refused("each line of a file is a record", "payload-delimiter", "payload-monotonic")
            .refused("there are no transactions", "transactional-id", "transaction-duration-ms", "transaction-id")
            .refused("records are sent as they are due", "warmup-records");

    private static final ToolSyntax CONSUMER_PERFORMANCE = new ToolSyntax("kafka-consumer-perf-test.sh")
            .values("topic", "num-records", "timeout")
            .flags("hide-header")
            .alias("messages", "num-records")
            .alias("broker-list", "bootstrap-server")
            .passedOver(BY_ITSELF, "fetch-size", "socket-buffer-size", "threads", "num-fetch-threads")
            .passedOver("it reads without a group, from the beginning", "group", "from-latest")
            .passedOver("the figures are printed at the end", "print-metrics", "show-detailed-stats")
            .passedOver("the figures are printed at the end", "reporting-interval", "date-format")
            .values("consumer.config")
            .refused("the client's own settings are measured", "command-property", "include");

    /** Settings of Kafka's producer that have an option of ours with the same values. */
    private static final Map<String, String> PRODUCER_OPTIONS =
            Map.of("acks", "--acks", "compression.type", "--compression");

    private static final Set<String> FORMATTERS = Set.of("DefaultMessageFormatter", "DefaultMessageFormatter$");

    private RecordTools() {}

    static Translation produce(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = PRODUCER.parse(arguments);
        Map<String, String> reader = properties(line.all("property"));
        if (Boolean.parseBoolean(reader.getOrDefault("parse.headers", "false"))) {
            throw new WrongToolUsageException("parse.headers is not there: \"lograft produce TOPIC --input json\" reads"
                    + " records with headers");
        }
        boolean hasKeys = Boolean.parseBoolean(reader.getOrDefault("parse.key", "false"));
        Map<String, String> producer = properties(line.all("producer-property"));
        line.last("request-required-acks").ifPresent(acks -> producer.put("acks", acks));
        if (line.has("compression-codec")) {
            producer.put("compression.type", line.last("compression-codec").orElse("gzip"));
        }
        ToolLine.Command command = line.command("produce", line.needed("topic"))
                .withIf(hasKeys, "--key-separator", reader.getOrDefault("key.separator", "\t"))
                .with("--null-marker", Optional.ofNullable(reader.get("null.marker")));
        List<String> notes = addProducerOptions(command, producer, line.notes());
        return new Translation(List.of(step(command, Shape.AS_IT_IS)), notes);
    }

    /** Returns the notes with one added for the settings that have no option here. */
    private static List<String> addProducerOptions(
            ToolLine.Command command, Map<String, String> settings, List<String> notes) {
        List<String> others = new ArrayList<>();
        settings.forEach((name, value) -> {
            if (name.startsWith("transactional.")) {
                throw new WrongToolUsageException(name + ": there are no transactions");
            }
            if (PRODUCER_OPTIONS.containsKey(name)) {
                command.with(PRODUCER_OPTIONS.get(name), value);
            } else if (!name.equals("bootstrap.servers")) {
                others.add(name);
            }
        });
        return others.isEmpty() ? notes : with(notes, String.join(", ", others) + " passed over: " + BY_ITSELF);
    }

    private static List<String> with(List<String> notes, String more) {
        List<String> all = new ArrayList<>(notes);
        all.add(more);
        return all;
    }

    static Translation consume(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = CONSUMER.parse(arguments);
        Map<String, String> consumer = properties(line.all("consumer-property"));
        Optional<String> group = line.last("group").or(() -> Optional.ofNullable(consumer.remove("group.id")));
        boolean isReset = "earliest".equals(consumer.remove("auto.offset.reset"));
        boolean isFromBeginning = isReset || line.has("from-beginning");
        consumer.remove("group.id");
        consumer.remove("bootstrap.servers");
        List<String> notes = consumer.isEmpty()
                ? line.notes()
                : with(line.notes(), String.join(", ", consumer.keySet()) + " passed over: " + BY_ITSELF);
        if (line.has("topic") == line.has("include")) {
            throw new WrongToolUsageException("kafka-console-consumer.sh needs --topic or --include, and not both");
        }
        ToolLine.Command command = line.command("consume")
                .with(line.all("topic").toArray(String[]::new))
                .with("--include", line.last("include"))
                .withIf(isFromBeginning && !line.has("offset"), "--from-beginning")
                .with("--partition", line.last("partition"))
                .with("--offset", line.last("offset"))
                .with("--max-messages", line.last("max-messages"))
                .with("--timeout-ms", line.last("timeout-ms"))
                .with("--group", group)
                .with("--output", "json");
        return new Translation(List.of(step(command, new Shape.Records(format(line)))), notes);
    }

    private static ConsoleFormat format(ToolLine line) {
        line.last("formatter")
                .filter(name -> !FORMATTERS.contains(name.substring(name.lastIndexOf('.') + 1)))
                .ifPresent(name -> {
                    throw new WrongToolUsageException("--formatter " + name + " is not there: leave it out, or take"
                            + " \"lograft consume TOPIC --format F\"");
                });
        List<String> properties = new ArrayList<>(line.all("property"));
        line.last("key-deserializer").ifPresent(name -> properties.add("key.deserializer=" + name));
        line.last("value-deserializer").ifPresent(name -> properties.add("value.deserializer=" + name));
        return new ConsoleFormat(properties);
    }

    static Translation measureProducer(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = PRODUCER_PERFORMANCE.parse(arguments);
        List<String> words = new ArrayList<>(line.all("producer-props"));
        words.addAll(line.plain()); // One option takes all that follow it.
        Map<String, String> producer = properties(words);
        double rate = number("throughput", line.last("throughput").orElse("-1"));
        ToolLine.Command command = line.command("perf", "produce", line.needed("topic"))
                .withIf(
                        !line.has("bootstrap-server") && producer.containsKey("bootstrap.servers"),
                        "--bootstrap",
                        producer.getOrDefault("bootstrap.servers", ""))
                .with("--records", line.needed("num-records"))
                .with("--size", line.last("record-size"))
                .with("--file", line.last("payload-file"))
                .withIf(rate > 0, "--rate", line.last("throughput").orElse(""))
                .with("--batch-bytes", Optional.ofNullable(producer.remove("batch.size")));
        List<String> notes = addProducerOptions(command, producer, line.notes());
        return new Translation(List.of(step(command, PerformanceShapes::produced)), notes);
    }

    static Translation measureConsumer(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = CONSUMER_PERFORMANCE.parse(arguments);
        Optional<String> idleSeconds = line.last("timeout")
                .map(ms -> Long.toString(Math.max(1, (long) Math.ceil(number("timeout", ms) / 1000))));
        return Translation.of(
                line,
                step(
                        line.command("perf", "consume", line.needed("topic"))
                                .with("--records", line.needed("num-records"))
                                .with("--idle-seconds", idleSeconds),
                        json -> PerformanceShapes.consumed(json, !line.has("hide-header"), Instant.now())));
    }

    private static double number(String option, String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new WrongToolUsageException("--" + option + " " + text + " is no number");
        }
    }

    private static Map<String, String> properties(List<String> settings) {
        Map<String, String> properties = new LinkedHashMap<>();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new WrongToolUsageException("'" + setting + "' is not KEY=VALUE");
            }
            properties.put(setting.substring(0, equals).strip(), setting.substring(equals + 1));
        }
        return properties;
    }
}
