package io.lograft.cli.broker;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The arguments of {@code broker start} and {@code broker stop}.
 *
 * @param verb start or stop
 * @param configFile value of {@code -c}
 * @param sets {@code KEY=VALUE} of each {@code --set}, in order
 * @param isDaemon whether to start in the background
 * @param isJson whether to answer with a JSON document
 */
record BrokerStartStopArguments(
        Verb verb, Optional<Path> configFile, List<String> sets, boolean isDaemon, boolean isJson) {
    enum Verb {
        START,
        STOP,
        /** Only prints the version, whether given with start or with stop. */
        VERSION
    }

    static final String STOP_ASKS_NO_BROKER =
            "broker stop takes no --bootstrap or --profile: it stops the broker of this machine that"
                    + " was started with the same -c FILE, and cannot stop a broker by its address";

    private static final Set<String> WITH_VALUE =
            Set.of("-c", "--config", "--set", "-o", "--output", "-b", "--bootstrap", "--profile");

    BrokerStartStopArguments {
        sets = List.copyOf(sets);
    }

    /** Reads the arguments; throws IllegalArgumentException, with one line for a person, for wrong usage. */
    static BrokerStartStopArguments parse(List<String> arguments) {
        if (arguments.isEmpty() || !List.of("start", "stop").contains(arguments.get(0))) {
            throw new IllegalArgumentException("broker needs a verb: start or stop");
        }
        Verb verb = arguments.get(0).equals("start") ? Verb.START : Verb.STOP;
        Optional<Path> configFile = Optional.empty();
        List<String> sets = new ArrayList<>();
        boolean isDaemon = false;
        boolean isJson = false;
        for (int i = 1; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            int end = optionEnd(argument);
            String option = argument.substring(0, end);
            if (option.equals("--daemon") && end == argument.length()) {
                isDaemon = true;
            } else if (Set.of("-V", "--version").contains(argument)) {
                return new BrokerStartStopArguments(Verb.VERSION, Optional.empty(), List.of(), false, false);
            } else if (WITH_VALUE.contains(option)) {
                if (end == argument.length() && i + 1 == arguments.size()) {
                    throw new IllegalArgumentException(option + " needs a value");
                }
                String value = end == argument.length()
                        ? arguments.get(++i)
                        : argument.substring(argument.charAt(end) == '=' ? end + 1 : end);
                switch (option) {
                    case "--set" -> sets.add(value);
                    case "-c", "--config" -> configFile = Optional.of(Path.of(value));
                    case "-o", "--output" -> isJson = isJson(value);
                    default -> {
                        // All commands take --bootstrap. With stop, its user expects another broker to be stopped.
                        if (verb == Verb.STOP) {
                            throw new IllegalArgumentException(STOP_ASKS_NO_BROKER);
                        }
                    }
                }
            } else {
                throw new IllegalArgumentException("unknown argument " + argument + advice(verb, argument));
            }
        }
        if (isDaemon && verb == Verb.STOP) {
            throw new IllegalArgumentException("--daemon is only for start");
        }
        return new BrokerStartStopArguments(verb, configFile, sets, isDaemon, isJson);
    }

    /** Where the name of an option ends: before "=" in {@code --set=a=b}, after the letter in {@code -cFILE}. */
    private static int optionEnd(String argument) {
        if (argument.startsWith("--")) {
            int equals = argument.indexOf('=');
            return equals < 0 ? argument.length() : equals;
        }
        boolean isShort = argument.length() > 2 && WITH_VALUE.contains(argument.substring(0, 2));
        return isShort ? 2 : argument.length();
    }

    /** A hint for an argument that looks like one of Kafka's. */
    private static String advice(Verb verb, String argument) {
        if (argument.equals("-daemon")) {
            return "; did you mean --daemon?";
        }
        if (argument.startsWith("--override")) {
            return "; pass a setting with --set KEY=VALUE";
        }
        if (verb == Verb.STOP && argument.matches("[0-9]+")) {
            return "; this stops the broker of this machine that was started with the same -c FILE, and"
                    + " \"lograft broker drain " + argument + "\" moves leadership away from any broker";
        }
        return argument.startsWith("-") ? "" : "; pass a configuration file with -c " + argument;
    }

    private static boolean isJson(String form) {
        return switch (form.toLowerCase(Locale.ROOT)) {
            case "json" -> true;
            case "table" -> false;
            default -> throw new IllegalArgumentException("--output " + form + " is neither table nor json");
        };
    }

    /** The arguments with which the background process is started. */
    List<String> withoutDaemon() {
        List<String> arguments = new ArrayList<>();
        configFile.ifPresent(file -> arguments.addAll(List.of("-c", file.toString())));
        sets.forEach(set -> arguments.addAll(List.of("--set", set)));
        return arguments;
    }
}
