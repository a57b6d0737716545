package io.lograft.cli.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Declares and parses the options of one Kafka-compatible tool. It accepts {@code --name value}, {@code --name=value},
 * a single dash, and any unambiguous prefix of a name. Pure; built once, and not changed afterwards.
 */
public final class KafkaToolOptionParser {
    static final String NO_CONTROLLERS = "give the address of a broker by --bootstrap-server";

    private enum Kind {
        FLAG,
        VALUE,
        /** The next word is its value unless it is an option itself. */
        OPTIONAL_VALUE
    }

    /**
     * One option.
     *
     * @param why what to do instead, for one that is refused; why nothing is to be done, for one that is ignored;
     *     else null
     */
    private record Option(Kind kind, boolean isRefused, String why) {}

    private final String tool;
    private final SortedMap<String, Option> options = new TreeMap<>();
    private final Map<String, String> otherNames = new HashMap<>();
    private boolean takesWords;
    private boolean isReadOnly;
    private String wordsOption;

    /** Creates a parser with the options that all tools share. */
    public KafkaToolOptionParser(String tool) {
        this.tool = tool;
        flags("help");
        values("bootstrap-server", "zookeeper", "command-config");
    }

    public KafkaToolOptionParser flags(String... names) {
        return add(new Option(Kind.FLAG, false, null), names);
    }

    public KafkaToolOptionParser values(String... names) {
        return add(new Option(Kind.VALUE, false, null), names);
    }

    public KafkaToolOptionParser optionalValues(String... names) {
        return add(new Option(Kind.OPTIONAL_VALUE, false, null), names);
    }

    /** Adds options that have no meaning here, and nothing is lost without them. */
    public KafkaToolOptionParser ignored(String why, String... names) {
        return add(new Option(Kind.OPTIONAL_VALUE, false, why), names);
    }

    /** Adds options that have no equivalent here, and must not be ignored. */
    KafkaToolOptionParser refused(String instead, String... names) {
        return add(new Option(Kind.OPTIONAL_VALUE, true, instead), names);
    }

    /** The tool has a subcommand, which belongs to no option. */
    KafkaToolOptionParser withSubcommand() {
        takesWords = true;
        return this;
    }

    /** The tool changes no topic and writes no record. */
    KafkaToolOptionParser readOnly() {
        isReadOnly = true;
        return this;
    }

    /** Words that belong to no option are further values of this one. */
    KafkaToolOptionParser manyValues(String name) {
        wordsOption = name;
        return values(name);
    }

    /** Another name of an option, mostly a former one. */
    public KafkaToolOptionParser alias(String other, String name) {
        otherNames.put(other, name);
        return add(options.get(name), other);
    }

    private KafkaToolOptionParser add(Option option, String... names) {
        Stream.of(names).forEach(name -> options.put(name, option));
        return this;
    }

    /**
     * Reads a command line; throws {@link KafkaToolUsageException}, with one line for a person, for an unknown option.
     */
    public KafkaToolCommandLine parse(List<String> arguments, KafkaToolLookups lookups) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        List<String> plain = new ArrayList<>();
        Map<String, List<String>> ignored = new LinkedHashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (argument.matches("(?s)-?[\\p{Pd}\u2212&&[^-]]+-?[a-z].*")) {
                throw new KafkaToolUsageException(
                        "'" + argument + "' begins with a long dash, as web pages print it; write --"
                                + argument.replaceFirst("^[^a-z]+", ""));
            }
            if (!isOption(argument)) {
                // An empty variable of a script leaves an empty word.
                if (!argument.isBlank() && !argument.equals("--")) {
                    plain.add(argument);
                }
                continue;
            }
            String[] parts = argument.replaceFirst("--?", "").split("=", 2);
            String name = find(parts[0]);
            if (name.equals("help")) {
                throw KafkaToolUsageException.help(usage());
            }
            Option option = options.get(name);
            if (option.isRefused()) {
                throw new KafkaToolUsageException(tool + " does not take --" + name + " here: " + option.why());
            }
            String next = i + 1 < arguments.size() ? arguments.get(i + 1) : null;
            String value = null;
            if (parts.length > 1) {
                value = parts[1];
            } else if (option.kind() == Kind.FLAG && "true".equals(next)) {
                i++;
            } else if (option.kind() == Kind.VALUE || (option.kind() == Kind.OPTIONAL_VALUE && isValue(next))) {
                value = next;
                i++;
            }
            if (value == null && option.kind() == Kind.VALUE) {
                throw new KafkaToolUsageException("--" + name + " needs a value");
            }
            if (option.kind() == Kind.FLAG) {
                if (value != null && !value.equals("true")) {
                    throw new KafkaToolUsageException("--" + name + " takes no value");
                }
                value = "";
            }
            if (option.why() != null) {
                ignored.computeIfAbsent(option.why(), why -> new ArrayList<>()).add("--" + name);
            } else {
                List<String> ofName =
                        values.computeIfAbsent(otherNames.getOrDefault(name, name), first -> new ArrayList<>());
                if (value != null) {
                    ofName.add(value);
                }
            }
        }
        KafkaToolCommandLine line = new KafkaToolCommandLine(tool, values, plain, new TreeMap<>(), new ArrayList<>());
        if (values.containsKey(wordsOption)) {
            values.get(wordsOption).addAll(plain);
        } else if (!takesWords) {
            plain.forEach(word -> checkStray(word, line));
        }
        line.one("command-config")
                .ifPresent(file -> line.settings().putAll(KafkaToolPropertiesParser.ofFile(file, lookups)));
        line.settings().putAll(KafkaToolPropertiesParser.ofWords(line.all("command-property")));
        if (line.has("zookeeper")) {
            line.notes()
                    .add("--zookeeper is not needed: there is no ZooKeeper; "
                            + (line.bootstrap().isPresent()
                                    ? "--bootstrap-server is asked"
                                    : "the broker of $LOGRAFT_BOOTSTRAP or localhost:7400 is asked instead"));
        }
        ignored.forEach((why, names) -> line.notes().add(String.join(", ", names) + " ignored: " + why));
        return line;
    }

    /**
     * Checks an argument that belongs to no option. It may be a second topic, a second setting, or the "false" after a
     * flag. Only a read-only command ignores it, and only if it is neither of the last two.
     */
    private void checkStray(String word, KafkaToolCommandLine line) {
        boolean changesNothing = isReadOnly
                || Stream.of("list", "describe", "generate", "verify").anyMatch(line::has);
        if (!changesNothing || word.contains("=") || word.equalsIgnoreCase("false")) {
            throw new KafkaToolUsageException("'" + word + "' is not the value of any option of " + tool);
        }
        line.notes().add("'" + word + "' ignored: it is not the value of any option");
    }

    private static boolean isOption(String word) {
        return word.matches("(?s)--?[A-Za-z].*");
    }

    private static boolean isValue(String next) {
        return next != null && !isOption(next);
    }

    /** Expands a prefix to the option's full name. */
    private String find(String written) {
        if (options.containsKey(written)) {
            return written;
        }
        List<String> begun = options.keySet().stream()
                .filter(name -> name.startsWith(written))
                .toList();
        if (begun.size() != 1 || written.isEmpty()) {
            throw new KafkaToolUsageException("--" + written + " is not an option of " + tool + "; "
                    + (begun.isEmpty() ? usage() : "it may be one of " + names(begun)));
        }
        return begun.get(0);
    }

    /** Returns one line that lists the supported options. */
    String usage() {
        return tool + " takes "
                + names(options.entrySet().stream()
                        .filter(option -> option.getValue().why() == null)
                        .map(Map.Entry::getKey)
                        .filter(name -> !otherNames.containsKey(name))
                        .toList());
    }

    private static String names(List<String> names) {
        return "--" + String.join(", --", names);
    }
}
