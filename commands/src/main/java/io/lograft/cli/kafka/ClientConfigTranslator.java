package io.lograft.cli.kafka;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates the producer and consumer settings given to one of Kafka's command-line tools into options of the Lograft
 * command that implements the tool. If Lograft has no counterpart for a setting, the setting is ignored with a note.
 * But if ignoring it would change records or offsets, it is rejected. Does no I/O.
 */
public final class ClientConfigTranslator {
    static final String AUTOMATIC_REASON = "the client here does that by itself";
    private static final String INTERCEPTORS = "interceptor.classes";
    private static final String NO_CLASSES = "these commands load no classes";

    /** The settings that only tune how Kafka's clients batch, fetch, retry and keep their connections and groups. */
    private static final Pattern TUNING = Pattern.compile(
            "(linger|batch|buffer|retry|reconnect|request|fetch|metadata|socket|session|heartbeat|connections|send|receive)[.].+"
                    + "|max[.](block|in|poll|partition)[.].+|retries|enable[.]idempotence|auto[.]commit[.]interval[.]ms|group[.]protocol");

    /** What the console tools take by {@code --property}. Kafka ignores it among the client's settings too. */
    private static final Pattern OF_TOOL =
            Pattern.compile("(parse|print)[.].+|.+[.](separator|delimiter)|null[.](marker|literal)|ignore[.]error");

    private final KafkaToolCommandLine line;
    /** The settings that are not dealt with yet. */
    private final Map<String, String> remaining = new TreeMap<>();

    public ClientConfigTranslator(KafkaToolCommandLine line) {
        this.line = line;
        line.settings().forEach((name, value) -> {
            if (!name.matches("(ssl|sasl|security|config[.]providers)\\b.*|bootstrap[.]servers|client[.]id")) {
                remaining.put(name, value.strip());
            }
        });
    }

    /** Removes a setting from those still to be handled, and returns its value. */
    Optional<String> take(String name) {
        return Optional.ofNullable(remaining.remove(name));
    }

    boolean takeFlag(String name, boolean otherwise) {
        return KafkaToolPropertiesParser.takeFlag(remaining, name, otherwise);
    }

    /** Removes a setting, and throws unless its value matches the harmless pattern. */
    void refuse(String name, String harmless, String why) {
        take(name).filter(value -> !value.matches(harmless)).ifPresent(value -> {
            throw new KafkaToolUsageException(name + "=" + value + ": " + why);
        });
    }

    /** Refuses the settings without which a user's records would differ. */
    void checkRecordsAreTheSame() {
        refuse(INTERCEPTORS, "", NO_CLASSES);
        String byKey = "records with a key go to the partition that Kafka's default gives them";
        refuse("partitioner.class", "|.*[.]DefaultPartitioner", byKey);
        refuse("partitioner.ignore.keys", "(?i)false", byKey);
    }

    /** Adds the options that {@code produce} and {@code perf produce} share. */
    void addProducerOptions(KafkaToolCommandLine.Command command) {
        refuse("transactional.id", "", "this tool does not write in transactions");
        Optional<String> acks = take("acks");
        Optional<String> codec = take("compression.type");
        command.with("--acks", line.one("request-required-acks").or(() -> acks))
                .with(
                        "--compression",
                        line.has("compression-codec")
                                ? Optional.of(line.one("compression-codec").orElse("gzip"))
                                : codec);
    }

    /** Adds a note that lists the remaining settings as ignored. */
    void noteIgnored() {
        take(INTERCEPTORS)
                .filter(classes -> !classes.isEmpty())
                .ifPresent(classes -> line.notes().add(INTERCEPTORS + " ignored: " + NO_CLASSES));
        remaining.keySet().stream()
                .collect(Collectors.groupingBy(
                        ClientConfigTranslator::whyIgnored, LinkedHashMap::new, Collectors.joining(", ")))
                .forEach((why, names) -> line.notes().add(names + " ignored: " + why));
    }

    private static String whyIgnored(String name) {
        if (OF_TOOL.matcher(name).matches()) {
            return "it is not a setting of the client; pass it with --property";
        }
        return TUNING.matcher(name).matches() ? AUTOMATIC_REASON : "these commands have no such setting";
    }
}
