package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.ClientConfigTranslator.AUTOMATIC_REASON;
import static io.lograft.cli.kafka.TranslatedKafkaCommand.step;

import io.lograft.cli.kafka.TranslatedKafkaCommand.Output;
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
public final class ProducerAndConsumerTools {
    private static final KafkaToolOptionParser PRODUCER = new KafkaToolOptionParser("kafka-console-producer.sh")
            .values("topic", "property", "reader-config", "command-property", "request-required-acks")
            .optionalValues("compression-codec")
            .alias("reader-property", "property")
            .alias("producer-property", "command-property")
            .alias("broker-list", "bootstrap-server")
            .ignored(AUTOMATIC_REASON, "sync", "timeout", "batch-size", "max-block-ms", "max-memory-bytes")
            .ignored(AUTOMATIC_REASON, "max-partition-memory-bytes", "message-send-max-retries", "metadata-expiry-ms")
            .ignored(AUTOMATIC_REASON, "request-timeout-ms", "retry-backoff-ms", "socket-buffer-size")
            .alias("producer.config", "command-config")
            .refused(
                    "lines are text here, or records in JSON for \"lograft produce TOPIC --input json\"",
                    "line-reader");

    private static final KafkaToolOptionParser CONSUMER = new KafkaToolOptionParser("kafka-console-consumer.sh")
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

    private static final KafkaToolOptionParser PRODUCER_PERFORMANCE = new KafkaToolOptionParser(
                    "kafka-producer-perf-test.sh")
            .values("topic", "num-records", "record-size", "throughput", "payload-file")
            .manyValues("command-property")
            .alias("producer-props", "command-property")
            .ignored("the figures are printed at the end", "print-metrics", "reporting-interval")
            .alias("producer.config", "command-config")
            .refused("each line of a file is a record", "payload-delimiter", "payload-monotonic")
            .values("transactional-id", "transaction-duration-ms")
            .alias("transaction-id", "transactional-id")
            .refused("records are sent as they are due", "warmup-records");

    private static final KafkaToolOptionParser CONSUMER_PERFORMANCE = new KafkaToolOptionParser(
                    "kafka-consumer-perf-test.sh")
            .readOnly()
            .values("topic", "num-records", "timeout", "command-property")
            .flags("hide-header")
            .alias("messages", "num-records")
            .alias("broker-list", "bootstrap-server")
            .ignored(AUTOMATIC_REASON, "fetch-size", "socket-buffer-size", "threads", "num-fetch-threads")
            .ignored("it reads without a group, and commits nothing", "group")
            .ignored("it reads from the beginning; \"lograft perf latency\" measures new records", "from-latest")
            .ignored("the figures are printed at the end", "print-metrics", "show-detailed-stats")
            .ignored("the figures are printed at the end", "reporting-interval", "date-format")
            .alias("consumer.config", "command-config")
            .refused("it reads one topic, named by --topic", "include");

    private static final Set<String> FORMATTERS = Set.of("DefaultMessageFormatter", "DefaultMessageFormatter$");

    private ProducerAndConsumerTools() {}

    static TranslatedKafkaCommand produce(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = PRODUCER.parse(arguments, lookups);
        refusePartitionInTopic(line);
        String topic = line.required("topic");
        KafkaToolCommandLine.Command command = line.command("produce").named(topic);
        addReaderOptions(line, command, properties(line.one("reader-config"), line.all("property"), lookups));
        ClientConfigTranslator producer = new ClientConfigTranslator(line);
        producer.checkRecordsAreTheSame();
        producer.addProducerOptions(command);
        command.with(
                "--delivery-timeout",
                producer.take("delivery.timeout.ms").map(ms -> seconds("delivery.timeout.ms", ms)));
        producer.noteIgnored();
        return new TranslatedKafkaCommand(
                line, new AutoCreateTrigger(topic), List.of(step(command, Output.PASSTHROUGH)));
    }

    /** Lograft's commands would take {@code orders:1} for one partition, and Kafka's for an invalid name. */
    private static void refusePartitionInTopic(KafkaToolCommandLine line) {
        line.all("topic").stream()
                .filter(topic -> topic.contains(":"))
                .findFirst()
                .ifPresent(topic -> {
                    throw new KafkaToolUsageException("--topic " + topic + ": a topic's name has no colon");
                });
    }

    /** Merges a file's properties with those of {@code --property}, which take precedence. */
    private static Map<String, String> properties(Optional<String> file, List<String> words, KafkaToolLookups lookups) {
        Map<String, String> properties = new LinkedHashMap<>();
        file.ifPresent(name -> properties.putAll(KafkaToolPropertiesParser.ofFile(name, lookups)));
        properties.putAll(KafkaToolPropertiesParser.ofWords(words));
        return properties;
    }

    /**
     * Translates the line reader's properties into options. Values follow an equals sign, because a separator may look
     * like an option.
     */
    private static void addReaderOptions(
            KafkaToolCommandLine line, KafkaToolCommandLine.Command command, Map<String, String> reader) {
        boolean hasKeys = KafkaToolPropertiesParser.takeFlag(reader, "parse.key", false);
        boolean hasHeaders = KafkaToolPropertiesParser.takeFlag(reader, "parse.headers", false);
        boolean isStrict = !KafkaToolPropertiesParser.takeFlag(reader, "ignore.error", false);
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

    static TranslatedKafkaCommand consume(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = CONSUMER.parse(arguments, lookups);
        if (line.has("topic") == line.has("include")) {
            throw new KafkaToolUsageException("kafka-console-consumer.sh needs --topic or --include, and not both");
        }
        refusePartitionInTopic(line);
        line.ignoreWith("offset", "from-beginning");
        line.one("offset").filter(offset -> offset.startsWith("-")).ifPresent(offset -> {
            throw new KafkaToolUsageException("--offset " + offset
                    + " is negative: write earliest or latest, or use \"lograft consume TOPIC --last N\"");
        });
        ClientConfigTranslator consumer = new ClientConfigTranslator(line);
        Optional<String> group = group(line, consumer);
        ConsoleConsumerFormatter format = format(line, lookups);
        KafkaToolCommandLine.Command command = line.command("consume")
                .named(line.all("topic").toArray(String[]::new))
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
        consumer.noteIgnored();
        return new TranslatedKafkaCommand(
                line,
                (clients, out) -> created.forEach(topic -> new AutoCreateTrigger(topic).run(clients, out)),
                List.of(step(command, new Output.Records(format))));
    }

    /** Unlike {@code lograft consume}, Kafka's consumer reads uncommitted records by default. */
    private static String isolation(KafkaToolCommandLine line, ClientConfigTranslator consumer) {
        Optional<String> setting = consumer.take("isolation.level");
        String level = line.one("isolation-level").or(() -> setting).orElse("read_uncommitted");
        return switch (level.toLowerCase(Locale.ROOT)) {
            case "read_committed" -> "committed";
            case "read_uncommitted" -> "uncommitted";
            default ->
                throw new KafkaToolUsageException(
                        "the isolation level " + level + " is neither read_committed nor read_uncommitted");
        };
    }

    public static Optional<String> group(KafkaToolCommandLine line, ClientConfigTranslator consumer) {
        Optional<String> setting = consumer.take("group.id").filter(id -> !id.isEmpty());
        Optional<String> option = line.one("group");
        if (option.isPresent() && setting.isPresent() && !option.equals(setting)) {
            throw new KafkaToolUsageException(
                    "--group " + option.get() + " and group.id=" + setting.get() + " name different groups");
        }
        return option.or(() -> setting);
    }

    private static boolean isFromBeginning(
            KafkaToolCommandLine line, ClientConfigTranslator consumer, boolean hasGroup) {
        Optional<String> setting = consumer.take("auto.offset.reset").map(value -> value.toLowerCase(Locale.ROOT));
        // Without a group nothing is committed, so an option may override the setting.
        if (!hasGroup && (line.has("offset") || line.has("from-beginning"))) {
            setting.filter(value -> line.has("offset") || !value.equals("earliest"))
                    .ifPresent(value -> line.notes().add("auto.offset.reset ignored: an option says where to begin"));
            return line.has("from-beginning");
        }
        String reset = setting.orElse(line.has("from-beginning") ? "earliest" : "latest");
        if (!reset.equals("earliest") && !reset.equals("latest")) {
            throw new KafkaToolUsageException("auto.offset.reset=" + reset + ": only earliest and latest are supported;"
                    + " \"lograft consume TOPIC --timestamp T\" begins at a time");
        }
        if (line.has("from-beginning") && reset.equals("latest")) {
            throw new KafkaToolUsageException("--from-beginning and auto.offset.reset=latest exclude each other");
        }
        return reset.equals("earliest") && !line.has("offset");
    }

    public static ConsoleConsumerFormatter format(KafkaToolCommandLine line, KafkaToolLookups lookups) {
        line.one("formatter")
                .filter(name -> !FORMATTERS.contains(name.substring(name.lastIndexOf('.') + 1)))
                .ifPresent(name -> {
                    throw new KafkaToolUsageException("--formatter " + name + " is not supported: leave it out, or use"
                            + " \"lograft consume TOPIC --format F\"");
                });
        // As in Kafka, a name alone has an empty value.
        List<String> words = line.all("property").stream()
                .map(word -> word.contains("=") ? word : word + "=")
                .toList();
        Map<String, String> properties = properties(line.one("formatter-config"), words, lookups);
        for (String name : List.of("key", "value")) {
            line.one(name + "-deserializer").ifPresent(type -> properties.put(name + ".deserializer", type));
        }
        return new ConsoleConsumerFormatter(properties);
    }

    static TranslatedKafkaCommand measureProducer(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = PRODUCER_PERFORMANCE.parse(arguments, lookups);
        ClientConfigTranslator producer = new ClientConfigTranslator(line);
        double rate = number("--throughput", line.one("throughput").orElse("-1"));
        KafkaToolCommandLine.Command command = line.command("perf", "produce")
                .named(line.required("topic"))
                .with("--records", line.required("num-records"))
                .with("--size", line.one("record-size"))
                .with("--file", line.one("payload-file"))
                .withIf(rate > 0, "--rate", line.one("throughput").orElse(""))
                .with("--batch-bytes", producer.take("batch.size"))
                .with("--transactional-id", transactionalId(line, producer))
                .with("--transaction-ms", line.one("transaction-duration-ms"));
        producer.addProducerOptions(command);
        producer.noteIgnored();
        return new TranslatedKafkaCommand(
                line,
                new AutoCreateTrigger(line.required("topic")),
                List.of(step(command, PerfTestToolFormatter::produced)));
    }

    /** As in Kafka, a duration alone turns transactions on, with an id that fences no other run. */
    private static Optional<String> transactionalId(KafkaToolCommandLine line, ClientConfigTranslator producer) {
        Optional<String> setting = producer.take("transactional.id").filter(id -> !id.isEmpty());
        return line.one("transactional-id")
                .or(() -> setting)
                .or(() -> line.one("transaction-duration-ms").map(ms -> "performance-producer-" + UUID.randomUUID()));
    }

    static TranslatedKafkaCommand measureConsumer(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = CONSUMER_PERFORMANCE.parse(arguments, lookups);
        new ClientConfigTranslator(line).noteIgnored();
        Optional<String> idleSeconds = line.one("timeout").map(ms -> seconds("--timeout", ms));
        return TranslatedKafkaCommand.of(
                line,
                step(
                        line.command("perf", "consume")
                                .named(line.required("topic"))
                                .with("--records", line.required("num-records"))
                                .with("--idle-seconds", idleSeconds),
                        result -> PerfTestToolFormatter.consumed(result, !line.has("hide-header"), Instant.now())));
    }

    /** Converts milliseconds to whole seconds, rounding up. */
    private static String seconds(String name, String ms) {
        return Long.toString(Math.max(1, (long) Math.ceil(number(name, ms) / 1000)));
    }

    private static double number(String name, String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new KafkaToolUsageException(name + " " + text + " is not a number");
        }
    }
}
