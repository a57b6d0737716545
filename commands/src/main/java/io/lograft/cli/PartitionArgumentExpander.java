package io.lograft.cli;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** Expands the CLI shorthand {@code orders:3} into the topic and partition arguments that a command expects. Pure. */
final class PartitionArgumentExpander {
    /** No topic's name has a colon. */
    private static final Pattern PARTITION = Pattern.compile("(--topic=[^:]+|[^-:][^:]*):([0-9]{1,9})");

    private static final Pattern AFTER_DASHES = Pattern.compile("([^:]+):([0-9]{1,9})");

    private PartitionArgumentExpander() {}

    /** Returns the expanded arguments, or the argument unchanged if it is no shorthand for this command. */
    static List<String> of(String word, CommandSpec command) {
        Matcher parts = PARTITION.matcher(word);
        return parts.matches() ? expanded(parts, command) : List.of(word);
    }

    /** Expands the end of a command line, from {@code --} on. There a topic's name may begin with a dash. */
    static List<String> afterDashes(List<String> words, CommandSpec command) {
        Matcher parts = AFTER_DASHES.matcher(words.size() == 2 ? words.getLast() : "");
        if (!parts.matches()) {
            return words;
        }
        return command.optionsMap().containsKey("--partition")
                ? List.of("--partition", parts.group(2), "--", parts.group(1))
                : Stream.concat(Stream.of("--"), expanded(parts, command).stream())
                        .toList();
    }

    private static List<String> expanded(Matcher parts, CommandSpec command) {
        if (command.optionsMap().containsKey("--partition")) {
            return List.of(parts.group(1), "--partition", parts.group(2));
        }
        boolean takesNumber = command.positionalParameters().stream()
                .anyMatch(argument -> argument.paramLabel().equals("PARTITION"));
        return takesNumber ? List.of(parts.group(1), parts.group(2)) : List.of(parts.group());
    }
}
