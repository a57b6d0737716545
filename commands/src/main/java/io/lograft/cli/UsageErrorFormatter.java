package io.lograft.cli;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains a mistake in a command line, and suggests a correction. */
final class UsageErrorFormatter {
    private static final Pattern CHOICE =
            Pattern.compile("expected one of \\[([^]]*)] \\(case-insensitive\\) but was ('.*')", Pattern.DOTALL);
    private static final Pattern NUMBER = Pattern.compile("'([^']*)' is not an? (int|long|double)");

    /** Verbs of other tools, and the ones that do the same here. */
    private static final Map<String, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry("ls", List.of("list")),
            Map.entry("rm", List.of("delete", "remove")),
            Map.entry("remove", List.of("delete")),
            Map.entry("add", List.of("create")),
            Map.entry("new", List.of("create")),
            Map.entry("show", List.of("describe", "status")),
            Map.entry("get", List.of("describe", "list")),
            Map.entry("info", List.of("describe", "status")),
            Map.entry("edit", List.of("alter")),
            Map.entry("update", List.of("alter")),
            Map.entry("config", List.of("alter")),
            Map.entry("verify", List.of("status")),
            Map.entry("generate", List.of("plan")),
            Map.entry("up", List.of("start")),
            Map.entry("down", List.of("stop")));

    /** Options of Kafka's commands that work differently here; some belong to one command. */
    private static final Map<String, String> KAFKA_OPTION_HINTS = Map.of(
            "--zookeeper", "there is no ZooKeeper: name a broker with --bootstrap HOST:PORT",
            "--add-config", "pass a setting with -c KEY=VALUE",
            "--delete-config", "remove a setting with --remove KEY",
            "topic alter --partitions", "did you mean 'topic add-partitions NAME --to N'?",
            "produce --property", "keys are read by --key-separator S, null by --null-marker TEXT",
            "consume --property", "keys, headers and times are printed by --format F or by -o json");

    private UsageErrorFormatter() {}

    /** Returns the one-line message, without the error code. */
    static String text(ParameterException e) {
        if (e instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            return unmatched(unmatched.getUnmatched().get(0), e.getCommandLine().getCommandSpec());
        }
        String text = String.valueOf(e.getMessage())
                .replaceFirst("^Error: ", "")
                .replace("option option", "option")
                .replace("Missing required parameter", "missing")
                .replace("Missing required option", "missing option");
        for (ArgSpec argument : arguments(e)) {
            if (argument instanceof OptionSpec option) {
                text = text.replace(option.longestName(), name(option));
            }
        }
        Matcher choice = CHOICE.matcher(text);
        if (choice.find()) {
            text = choice.replaceFirst(
                    Matcher.quoteReplacement(choice.group(2) + " is not one of " + words(choice.group(1))));
        }
        Matcher number = NUMBER.matcher(text);
        if (number.find()) {
            text = number.replaceFirst(Matcher.quoteReplacement("'" + number.group(1) + "' " + fault(number)));
        }
        return text;
    }

    private static String words(String constants) {
        return constants.toLowerCase(Locale.ROOT);
    }

    private static String fault(Matcher number) {
        if (number.group(2).equals("double")) {
            return "is not a number";
        }
        return number.group(1).matches("[+-]?[0-9]+") ? "is out of range" : "is not a whole number";
    }

    private static List<ArgSpec> arguments(ParameterException e) {
        if (e instanceof MissingParameterException missing) {
            return missing.getMissing();
        }
        return e.getArgSpec() == null ? List.of() : List.of(e.getArgSpec());
    }

    /** Returns the documented name of an option, which is its first long name. The others are Kafka's aliases. */
    private static String name(OptionSpec option) {
        return Stream.of(option.names())
                .filter(name -> name.startsWith("--"))
                .findFirst()
                .orElse(option.longestName());
    }

    private static String unmatched(String word, CommandSpec command) {
        String path = command.qualifiedName().replaceFirst("^lograft ?", "");
        Set<String> verbs = command.subcommands().keySet();
        if (word.startsWith("-")) {
            String bare = word.replaceFirst("=.*", "");
            String elsewhere =
                    KAFKA_OPTION_HINTS.getOrDefault((path + " " + bare).strip(), KAFKA_OPTION_HINTS.get(bare));
            if (elsewhere != null) {
                return "unknown option '" + bare + "'; " + elsewhere;
            }
            Optional<String> verb =
                    similar(bare.replaceFirst("^-+", ""), verbs).map(found -> (path + " " + found).strip());
            return "unknown option '" + word + "'"
                    + suggestion(
                            verb.or(() -> similar(bare, command.optionsMap().keySet())));
        }
        if (verbs.isEmpty()) {
            return "'" + word + "' is one argument too many";
        }
        return (path.isEmpty() ? "unknown command '" + word + "'" : "'" + path + "' has no verb '" + word + "'")
                + suggestion(similar(word, verbs));
    }

    private static String suggestion(Optional<String> meant) {
        return meant.map(name -> "; did you mean '" + name + "'?").orElse("");
    }

    /** Returns the name that is a synonym of the word, or differs from it by a typo. */
    static Optional<String> similar(String word, Collection<String> names) {
        Set<String> candidates = new LinkedHashSet<>(List.of(word));
        candidates.addAll(SYNONYMS.getOrDefault(word, List.of()));
        Optional<String> same = candidates.stream().filter(names::contains).findFirst();
        return same.or(() -> TypoSuggester.nearest(word, names));
    }
}
