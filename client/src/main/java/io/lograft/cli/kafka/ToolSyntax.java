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
 * The options of one tool, and how its users may write them: {@code --name value}, {@code --name=value}, and any
 * beginning of a name that no other one has. Pure; made once, and not changed afterwards.
 */
final class ToolSyntax {
    private enum Kind {
        FLAG,
        VALUE,
        /** The next word is its value unless it is an option itself. */
        OPTIONAL_VALUE
    }

    /**
     * One option.
     *
     * @param why what to do instead, for one that is refused; why nothing is to be done, for one that is passed over;
     *     else null
     */
    private record Option(Kind kind, boolean isRefused, String why) {}

    private final String tool;
    private final SortedMap<String, Option> options = new TreeMap<>();
    private final Map<String, String> otherNames = new HashMap<>();

    /** Knows the options that all tools have. */
    ToolSyntax(String tool) {
        this.tool = tool;
        flags("help");
        values("bootstrap-server", "zookeeper", "command-config");
    }

    ToolSyntax flags(String... names) {
        return add(new Option(Kind.FLAG, false, null), names);
    }

    ToolSyntax values(String... names) {
        return add(new Option(Kind.VALUE, false, null), names);
    }

    ToolSyntax optionalValues(String... names) {
        return add(new Option(Kind.OPTIONAL_VALUE, false, null), names);
    }

    /** Adds options that have no meaning here, and nothing is lost without them. */
    ToolSyntax passedOver(String why, String... names) {
        return add(new Option(Kind.OPTIONAL_VALUE, false, why), names);
    }

    /** Adds options that have no equivalent here, and must not be ignored. */
    ToolSyntax refused(String instead, String... names) {
        return add(new Option(Kind.OPTIONAL_VALUE, true, instead), names);
    }

    /** Another name of an option, mostly a former one. */
    ToolSyntax alias(String other, String name) {
        otherNames.put(other, name);
        return add(options.get(name), other);
    }

    private ToolSyntax add(Option option, String... names) {
        Stream.of(names).forEach(name -> options.put(name, option));
        return this;
    }

    /**
     * Reads a command line; throws {@link WrongToolUsageException}, with one line for a person, for an unknown option.
     */
    ToolLine parse(List<String> arguments) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        List<String> plain = new ArrayList<>();
        Map<String, List<String>> passedOver = new LinkedHashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (!argument.startsWith("--") || argument.equals("--")) {
                plain.add(argument);
                continue;
            }
            int equals = argument.indexOf('=');
            String name = find(equals < 0 ? argument.substring(2) : argument.substring(2, equals));
            if (name.equals("help")) {
                throw WrongToolUsageException.help(usage());
            }
            Option option = options.get(name);
            if (option.isRefused()) {
                throw new WrongToolUsageException(tool + " does not take --" + name + " here: " + option.why());
            }
            String next = i + 1 < arguments.size() ? arguments.get(i + 1) : null;
            String value = null;
            if (equals >= 0) {
                value = argument.substring(equals + 1);
            } else if (option.kind() == Kind.VALUE || (option.kind() == Kind.OPTIONAL_VALUE && isValue(next))) {
                value = next;
                i++;
            }
            if (value == null && option.kind() == Kind.VALUE) {
                throw new WrongToolUsageException("--" + name + " needs a value");
            }
            if (option.why() != null) {
                passedOver
                        .computeIfAbsent(option.why(), why -> new ArrayList<>())
                        .add("--" + name);
            } else {
                List<String> ofName =
                        values.computeIfAbsent(otherNames.getOrDefault(name, name), first -> new ArrayList<>());
                if (value != null) {
                    ofName.add(value);
                }
            }
        }
        List<String> notes = new ArrayList<>();
        if (values.containsKey("zookeeper")) {
            notes.add("--zookeeper is not needed: there is no ZooKeeper; "
                    + (values.containsKey("bootstrap-server")
                            ? "--bootstrap-server is asked"
                            : "the broker of $LOGRAFT_BOOTSTRAP or localhost:7400 is asked instead"));
        }
        passedOver.forEach((why, names) -> notes.add(String.join(", ", names) + " passed over: " + why));
        return new ToolLine(tool, values, plain, List.copyOf(notes));
    }

    private static boolean isValue(String next) {
        return next != null && !next.startsWith("--");
    }

    /** The whole name of an option. */
    private String find(String written) {
        if (options.containsKey(written)) {
            return written;
        }
        List<String> begun = options.keySet().stream()
                .filter(name -> name.startsWith(written))
                .toList();
        if (begun.size() != 1 || written.isEmpty()) {
            throw new WrongToolUsageException("--" + written + " is no option of " + tool + "; "
                    + (begun.isEmpty() ? usage() : "it may be one of " + names(begun)));
        }
        return begun.get(0);
    }

    /** One line with all that is taken. */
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
