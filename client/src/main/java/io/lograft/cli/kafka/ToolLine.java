package io.lograft.cli.kafka;

import io.lograft.cli.security.HolderFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A command line of one of Kafka's tools, read.
 *
 * @param tool its name
 * @param options with the values of each, in order; none for one that was given without
 * @param plain the words that belong to no option
 * @param notes for the user
 */
record ToolLine(String tool, Map<String, List<String>> options, List<String> plain, List<String> notes) {
    boolean has(String name) {
        return options.containsKey(name);
    }

    /** The values given for any of these names, which mean the same. */
    List<String> all(String... names) {
        return Stream.of(names)
                .flatMap(name -> options.getOrDefault(name, List.of()).stream())
                .toList();
    }

    /** The last one given for any of these names, which mean the same. */
    Optional<String> last(String... names) {
        return all(names).stream().reduce((former, later) -> later);
    }

    /** The same of one that has to be there. */
    String needed(String... names) {
        return last(names).orElseThrow(() -> new WrongToolUsageException(tool + " needs --" + names[0]));
    }

    /** The one of these that is given; each of them is something else to do. */
    String action(String... names) {
        List<String> given = Stream.of(names).filter(this::has).toList();
        if (given.size() != 1) {
            throw new WrongToolUsageException(tool + " needs exactly one of --" + String.join(", --", names));
        }
        return given.get(0);
    }

    /** A command of ours, which asks the brokers that are named here. */
    Command command(String... words) {
        List<String> all = new ArrayList<>();
        last("bootstrap-server").ifPresent(brokers -> all.addAll(List.of("--bootstrap", brokers)));
        last("command-config", "producer.config", "consumer.config")
                .ifPresent(file -> all.addAll(List.of("--security", directoryOf(file))));
        all.addAll(List.of(words));
        return new Command(all);
    }

    /** These tools speak gRPC, with the files that the settings for Kafka's clients were made from. */
    private static String directoryOf(String file) {
        if (!("/" + file).endsWith("/" + HolderFiles.KAFKA_SETTINGS)) {
            throw new WrongToolUsageException(
                    file + " is not read: of files with settings only the " + HolderFiles.KAFKA_SETTINGS
                            + " of \"lograft security\" is taken; name other settings by options, such as --producer-property or --consumer-property");
        }
        return file.substring(0, file.length() - HolderFiles.KAFKA_SETTINGS.length()) + ".";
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
