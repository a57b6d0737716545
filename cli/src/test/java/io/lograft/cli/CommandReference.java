package io.lograft.cli;

import io.lograft.cli.kafka.KafkaToolHelp;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the reference of commands from the descriptions that {@code --help} prints. */
final class CommandReference {
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z0-9.-]*[a-z0-9]");

    private final StringBuilder page = new StringBuilder();

    private CommandReference() {}

    static String page() {
        CommandReference reference = new CommandReference();
        CommandSpec root = Main.parse();
        reference.addIntroduction(root);
        children(root).forEach(noun -> reference.addCommand(noun, "##"));
        reference.addKafkaTools();
        return reference.page.toString();
    }

    private void addIntroduction(CommandSpec root) {
        page.append("""
                # Commands

                <!-- CommandReferenceTest writes this page from the commands' help. Do not edit it. -->

                This page lists every command of `bin/lograft` with its options, and then [Kafka's commands](#kafkas-commands).
                `lograft help topic create` prints the same for one command. For an introduction, read the
                [guide to the command line](../book/command-line.md).

                The exit status is 0 if a command succeeds, 1 if it fails, and 2 if it is used wrongly. `apply --dry-run` exits with 3 if it finds a difference.

                | command | purpose |
                |---|---|
                """);
        children(root)
                .forEach(noun -> page.append("| [`%s`](#lograft-%s) | %s |\n"
                        .formatted(
                                noun.name(),
                                noun.name(),
                                cell(noun.usageMessage().description()[0]))));
        page.append("\n## Options of every command\n");
        addArguments(List.copyOf(root.options()));
    }

    private void addCommand(CommandSpec command, String heading) {
        page.append("\n%s %s\n\n".formatted(heading, command.qualifiedName()));
        page.append(prose(String.join(" ", command.usageMessage().description())))
                .append('\n');
        List<String> aliases = List.of(command.aliases());
        if (!aliases.isEmpty()) {
            page.append("\nAlso called `").append(String.join("`, `", aliases)).append("`.\n");
        }
        List<ArgSpec> arguments = new ArrayList<>(command.positionalParameters());
        command.options().stream().filter(option -> !isCommon(option)).forEach(arguments::add);
        addArguments(arguments);
        addFooter(command);
        children(command).forEach(verb -> addCommand(verb, "###"));
    }

    private static boolean isCommon(OptionSpec option) {
        return option.inherited() || option.usageHelp() || option.versionHelp();
    }

    private void addArguments(List<ArgSpec> arguments) {
        List<ArgSpec> shown =
                arguments.stream().filter(argument -> !argument.hidden()).toList();
        if (shown.isEmpty()) {
            return;
        }
        page.append("\n| argument | meaning |\n|---|---|\n");
        for (ArgSpec argument : shown) {
            boolean isRequiredOption = argument.isOption() && argument.required() && argument.group() == null;
            page.append("| `%s` | %s%s |\n"
                    .formatted(
                            syntax(argument).replace("|", "\\|"),
                            isRequiredOption ? "Required. " : "",
                            cell(String.join(" ", argument.description()))));
        }
    }

    private static String syntax(ArgSpec argument) {
        String value = argument.paramLabel() + (argument.isMultiValue() ? "…" : "");
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + value);
        }
        return argument.arity().min() == 0 ? "[" + value + "]" : value;
    }

    /** The footer has the examples. A command without one of its own inherits that of {@code lograft}. */
    private void addFooter(CommandSpec command) {
        String footer = String.join("\n", command.usageMessage().footer());
        if (footer.isBlank()
                || footer.equals(String.join("\n", command.root().usageMessage().footer()))) {
            return;
        }
        String text = footer.replace("%n", "\n").replace("%%", "%").strip();
        page.append("\n```text\n").append(text).append("\n```\n");
    }

    private void addKafkaTools() {
        page.append("""

                ## Kafka's commands

                These scripts in `bin/` take the options of Kafka's scripts that are listed here.
                [Kafka compatibility](kafka-compatibility.md) says where they differ. `kafka-server-start.sh` and
                `kafka-server-stop.sh` start and stop brokers.

                | script | options |
                |---|---|
                """);
        KafkaToolHelp.ofAll()
                .forEach((script, help) -> page.append("| `%s` | %s |\n"
                        .formatted(
                                script,
                                OPTION.matcher(help)
                                        .results()
                                        .map(option -> "`" + option.group() + "`")
                                        .distinct()
                                        .collect(Collectors.joining(", ")))));
    }

    private static Stream<CommandSpec> children(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .distinct()
                .filter(child -> !child.usageMessage().hidden());
    }

    private static String cell(String description) {
        return prose(description).replace("|", "\\|");
    }

    /** A description is a format string of plain text, in which Markdown must find no markup of its own. */
    private static String prose(String description) {
        String plain = description
                .replace("%n", " ")
                .replace("%%", "%")
                .replaceAll("\\s+", " ")
                .strip();
        return OPTION.matcher(plain.replaceAll("[\\\\*<$`\\[]|(?<!\\w)_", "\\\\$0"))
                .replaceAll("`$0`");
    }
}
