package io.lograft.cli;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/** Expands the CLI shorthand {@code orders:3} into the topic and partition arguments that a command expects. Pure. */
final class PartitionArgumentExpander {
    /** No topic's name has a colon. */
    private static final Pattern PARTITION = Pattern.compile("(--topic=[^:]+|[^-:][^:]*):([0-9]{1,9})");

    private PartitionArgumentExpander() {}

    /** Returns the expanded arguments, or the argument unchanged if it is no shorthand for this command. */
    static List<String> of(String word, CommandSpec command) {
        Matcher parts = PARTITION.matcher(word);
        if (!parts.matches()) {
            return List.of(word);
        }
        if (command.optionsMap().containsKey("--partition")) {
            return List.of(parts.group(1), "--partition", parts.group(2));
        }
        boolean takesNumber = command.positionalParameters().stream()
                .anyMatch(argument -> argument.paramLabel().equals("PARTITION"));
        return takesNumber ? List.of(parts.group(1), parts.group(2)) : List.of(word);
    }
}
