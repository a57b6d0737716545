package io.lograft.cli.broker;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The arguments of {@code kafka-server-start.sh}.
 *
 * @param file the {@code server.properties}
 * @param overrides {@code KEY=VALUE} of each {@code --override}, in order
 * @param isDaemon whether to start in the background
 */
record KafkaServerArguments(Path file, List<String> overrides, boolean isDaemon) {
    private static final String USAGE = "kafka-server-start.sh [-daemon] server.properties [--override KEY=VALUE]…";

    /** Options that Kafka's script hands to its JVM, in front of the file. */
    private static final Set<String> FOR_THE_JVM = Set.of("-loggc", "-nogclog");

    KafkaServerArguments {
        overrides = List.copyOf(overrides);
    }

    /** Reads the arguments; throws IllegalArgumentException, with one line for a person, for wrong usage. */
    static KafkaServerArguments parse(List<String> arguments) {
        Optional<Path> file = Optional.empty();
        List<String> overrides = new ArrayList<>();
        boolean isDaemon = false;
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            if (argument.equals("-daemon") || argument.equals("--daemon")) {
                isDaemon = true;
            } else if (argument.startsWith("--override=")) {
                overrides.add(argument.substring("--override=".length()));
            } else if ((argument.equals("--override") || argument.equals("-name")) && rest.hasNext()) {
                String value = rest.next();
                if (argument.equals("--override")) {
                    overrides.add(value);
                }
            } else if (file.isEmpty() && !argument.startsWith("-")) {
                file = Optional.of(Path.of(argument));
            } else if (!FOR_THE_JVM.contains(argument)) {
                throw new IllegalArgumentException("unknown argument " + argument + "; " + USAGE);
            }
        }
        return new KafkaServerArguments(
                file.orElseThrow(() -> new IllegalArgumentException("a file is missing; " + USAGE)),
                overrides,
                isDaemon);
    }
}
