package io.lograft.cli.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A command line of one of Kafka's tools, read.
 *
 * @param tool its name
 * @param options with the values of each, in order; a flag has an empty one for each time that it was given
 * @param plain the words that belong to no option
 * @param settings of Kafka's client, from a file and from options
 * @param notes for the user; a translation adds its own
 */
record ToolLine(
        String tool,
        Map<String, List<String>> options,
        List<String> plain,
        Map<String, String> settings,
        List<String> notes) {
    private static final Set<String> OF_EVERY_ACTION = Set.of("bootstrap-server", "zookeeper", "command-config");

    /** Options that choose no topic, group or file, so a script may override them by repeating them. */
    private static final Set<String> LAST_COUNTS = Set.of(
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

    boolean has(String name) {
        return options.containsKey(name);
    }

    /** The values given for any of these names, which mean the same. */
    List<String> all(String... names) {
        return Stream.of(names)
                .flatMap(name -> options.getOrDefault(name, List.of()).stream())
                .toList();
    }

    /** The value of an option that takes one. A second, other value is refused unless it may override the first. */
    Optional<String> one(String... names) {
        List<String> values = all(names);
        if (values.stream().distinct().count() > 1) {
            if (!LAST_COUNTS.contains(names[0])) {
                throw new WrongToolUsageException(tool + " takes --" + names[0] + " only once");
            }
            String note = "--" + names[0] + " is repeated; its last value counts";
            if (!notes.contains(note)) {
                notes.add(note);
            }
        }
        return values.stream().reduce((former, later) -> later);
    }

    /** The same of one that has to be there. */
    String needed(String... names) {
        return one(names).orElseThrow(() -> new WrongToolUsageException(tool + " needs --" + names[0]));
    }

    /** The one of these that is given; each of them is something else to do. */
    String action(String... names) {
        List<String> given = Stream.of(names).filter(this::has).toList();
        if (given.size() != 1) {
            throw new WrongToolUsageException(tool + " needs exactly one of --" + String.join(", --", names));
        }
        return given.get(0);
    }

    /** Beside this option the others narrow nothing and ask for no change, so they are dropped with a note. */
    void ignoreWith(String option, String... harmless) {
        for (String name : harmless) {
            if (has(option) && options.remove(name) != null) {
                notes.add("--" + name + " ignored: it has no effect with --" + option);
            }
        }
    }

    /** Refuses all options but these, which are those that the action heeds. */
    void only(String action, String... heeded) {
        for (String name : options.keySet()) {
            if (!name.equals(action)
                    && !OF_EVERY_ACTION.contains(name)
                    && !List.of(heeded).contains(name)) {
                throw new WrongToolUsageException(
                        tool + " does not take --" + name + " with " + (has(action) ? "--" : "") + action);
            }
        }
    }

    /** Refuses a line with more than one of these. */
    void atMostOne(String... names) {
        List<String> given = Stream.of(names).filter(this::has).toList();
        if (given.size() > 1) {
            throw new WrongToolUsageException("--" + String.join(" and --", given) + " exclude each other");
        }
    }

    /** The brokers, without the names of listeners that Kafka allows before them. */
    Optional<String> bootstrap() {
        return one("bootstrap-server")
                .or(() -> Optional.ofNullable(settings.get("bootstrap.servers")))
                .map(brokers -> brokers.replaceAll("[\\w-]+://", "").strip());
    }

    /** A command of ours, which asks the brokers that are named here. */
    Command command(String... words) {
        return new Command(new ArrayList<>()).with("--bootstrap", bootstrap()).with(words);
    }

    /** A command line that grows. */
    record Command(List<String> words) {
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
