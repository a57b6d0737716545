package io.lograft.cli.kafka;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The parsed command line of a Kafka-compatible tool.
 *
 * @param tool the tool's name
 * @param options the values of each option, in order; a flag has one empty value for each occurrence
 * @param positionals the arguments that belong to no option
 * @param settings the Kafka client settings, from a file and from options
 * @param notes messages for the user; more are added when the command line is translated to a Lograft command
 */
public record KafkaToolCommandLine(
        String tool,
        Map<String, List<String>> options,
        List<String> positionals,
        Map<String, String> settings,
        List<String> notes) {
    private static final Set<String> COMMON_OPTIONS = Set.of("bootstrap-server", "zookeeper", "command-config");

    /** Options that choose no topic, group or file, so a script may override them by repeating them. */
    private static final Set<String> LAST_VALUE_WINS = Set.of(
            "bootstrap-server",
            "command-config",
            "partitions",
            "replication-factor",
            "throttle",
            "time",
            "offset",
            "max-messages",
            "timeout-ms",
            "timeout",
            "formatter",
            "key-deserializer",
            "value-deserializer",
            "compression-codec",
            "request-required-acks",
            "num-records",
            "record-size",
            "throughput");

    public boolean has(String name) {
        return options.containsKey(name);
    }

    /** The values given for any of these names, which mean the same. */
    public List<String> all(String... names) {
        return Stream.of(names)
                .flatMap(name -> options.getOrDefault(name, List.of()).stream())
                .toList();
    }

    /** The value of an option that takes one. A second, other value is refused unless it may override the first. */
    Optional<String> one(String... names) {
        List<String> values = all(names);
        if (values.stream().distinct().count() > 1) {
            if (!LAST_VALUE_WINS.contains(names[0])) {
                throw new KafkaToolUsageException(tool + " takes --" + names[0] + " only once");
            }
            String note = "--" + names[0] + " is repeated; its last value counts";
            if (!notes.contains(note)) {
                notes.add(note);
            }
        }
        return values.stream().reduce((former, later) -> later);
    }

    /** Returns the value of a required option, or throws if it is missing. */
    public String required(String... names) {
        return one(names).orElseThrow(() -> new KafkaToolUsageException(tool + " needs --" + names[0]));
    }

    /** Returns the words of an option's comma-separated lists, in lower case. Throws for one that is not allowed. */
    public Set<String> choices(String name, String... allowed) {
        Set<String> chosen = new HashSet<>();
        for (String list : all(name)) {
            for (String word : list.split(",", -1)) {
                if (Stream.of(allowed).noneMatch(word.strip()::equalsIgnoreCase)) {
                    throw new KafkaToolUsageException(
                            "--" + name + " " + word + " is not one of " + String.join(", ", allowed));
                }
                chosen.add(word.strip().toLowerCase(Locale.ROOT));
            }
        }
        return chosen;
    }

    /** Returns which of these actions is given. Throws unless there is exactly one. */
    public String action(String... names) {
        List<String> given = Stream.of(names).filter(this::has).toList();
        if (given.size() != 1) {
            throw new KafkaToolUsageException(tool + " needs exactly one of --" + String.join(", --", names));
        }
        return given.get(0);
    }

    /**
     * If this option is present, drops the harmless ones with a note. They must neither restrict the command nor
     * request a change.
     */
    public void ignoreWith(String option, String... harmless) {
        for (String name : harmless) {
            if (has(option) && options.remove(name) != null) {
                notes.add("--" + name + " ignored: it has no effect with --" + option);
            }
        }
    }

    /** Rejects all options except the action, the common options and these. */
    public void allowOnly(String action, String... allowed) {
        for (String name : options.keySet()) {
            if (!name.equals(action)
                    && !COMMON_OPTIONS.contains(name)
                    && !List.of(allowed).contains(name)) {
                throw new KafkaToolUsageException(
                        tool + " does not take --" + name + " with " + (has(action) ? "--" : "") + action);
            }
        }
    }

    /** Refuses a line with more than one of these. */
    public void atMostOne(String... names) {
        List<String> given = Stream.of(names).filter(this::has).toList();
        if (given.size() > 1) {
            throw new KafkaToolUsageException("--" + String.join(" and --", given) + " exclude each other");
        }
    }

    /** The brokers, without the names of listeners that Kafka allows before them. */
    Optional<String> bootstrap() {
        return one("bootstrap-server")
                .or(() -> Optional.ofNullable(settings.get("bootstrap.servers")))
                .map(brokers -> brokers.replaceAll("[\\w-]+://", "").strip());
    }

    /** Starts a Lograft command line with the same bootstrap brokers. */
    Command command(String... words) {
        return new Command(new ArrayList<>(), new ArrayList<>())
                .with("--bootstrap", bootstrap())
                .with(words);
    }

    /**
     * A builder of a Lograft command line.
     *
     * @param dashedNames the names that would be read as options, and so must follow {@code --}
     */
    record Command(List<String> words, List<String> dashedNames) {
        /** Adds the names of topics or groups as arguments. */
        Command named(String... names) {
            Stream.of(names).forEach(name -> (name.startsWith("-") ? dashedNames : words).add(name));
            return this;
        }

        List<String> build() {
            return Stream.of(words, dashedNames.isEmpty() ? List.<String>of() : List.of("--"), dashedNames)
                    .flatMap(List::stream)
                    .toList();
        }

        Command with(String... more) {
            words.addAll(List.of(more));
            return this;
        }

        /** Adds an option for each value. */
        Command with(String option, Iterable<String> values) {
            values.forEach(value -> with(option, value));
            return this;
        }

        /** Adds the option where there is a value. */
        Command with(String option, Optional<String> value) {
            return with(option, value.stream().toList());
        }

        Command withIf(boolean isWanted, String... more) {
            return isWanted ? with(more) : this;
        }
    }
}
