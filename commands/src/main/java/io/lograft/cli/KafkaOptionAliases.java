package io.lograft.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lets CLI commands accept the option names of Kafka's tools: {@code --bootstrap-server} for {@code --bootstrap}, and
 * {@code --topic T} for the argument T. A command's own options take precedence.
 */
final class KafkaOptionAliases {
    private static final Map<String, String> OPTIONS = Map.of(
            "--bootstrap-server", "--bootstrap",
            "--bootstrap-servers", "--bootstrap",
            "--broker-list", "--bootstrap",
            "--replication-factor", "--replicas",
            "--compression-codec", "--compression",
            "--request-required-acks", "--acks");

    /** Kafka's options that are positional arguments here, with the labels of those arguments. */
    private static final Map<String, Set<String>> ARGUMENTS =
            Map.of("--topic", Set.of("TOPIC", "NAME"), "--group", Set.of("GROUP"), "--partition", Set.of("PARTITION"));

    private KafkaOptionAliases() {}

    /** Rewrites a command line to use Lograft's option names. */
    static String[] translate(String[] args, CommandSpec root) {
        List<String> translated = new ArrayList<>();
        List<String> second = new ArrayList<>();
        CommandSpec command = root;
        int end = List.of(args).contains("--") ? List.of(args).indexOf("--") : args.length;
        for (int i = 0; i < end; i++) {
            if (command.subcommands().containsKey(args[i])) {
                command = command.subcommands().get(args[i]).getCommandSpec();
                translated.add(args[i]);
                continue;
            }
            int equals = args[i].startsWith("--") ? args[i].indexOf('=') : -1;
            String name = equals < 0 ? args[i] : args[i].substring(0, equals);
            String value = equals < 0 ? "" : args[i].substring(equals);
            int position = position(name, command);
            if (position >= 0) {
                List<String> place = position == 0 ? translated : second;
                if (equals >= 0) {
                    place.addAll(PartitionArgumentExpander.of(value.substring(1), command));
                } else if (i + 1 < end) {
                    place.addAll(PartitionArgumentExpander.of(args[++i], command));
                }
                continue;
            }
            OptionSpec option = option(name, command);
            translated.addAll(
                    PartitionArgumentExpander.of(option == null ? args[i] : nameOf(option, name) + value, command));
            boolean takesNext = option != null && equals < 0 && option.arity().min() > 0;
            if (takesNext && i + 1 < end) {
                i++;
                translated.addAll(
                        name.equals("--topic") ? PartitionArgumentExpander.of(args[i], command) : List.of(args[i]));
            }
        }
        translated.addAll(second);
        translated.addAll(PartitionArgumentExpander.afterDashes(List.of(args).subList(end, args.length), command));
        return translated.toArray(String[]::new);
    }

    /** Which argument the option stands for, counted from 0; -1 for none. */
    private static int position(String name, CommandSpec command) {
        Set<String> labels = ARGUMENTS.getOrDefault(name, Set.of());
        List<PositionalParamSpec> arguments = command.positionalParameters();
        for (int i = 0; i < arguments.size() && !command.optionsMap().containsKey(name); i++) {
            if (labels.contains(arguments.get(i).paramLabel())) {
                return i;
            }
        }
        return -1;
    }

    private static OptionSpec option(String name, CommandSpec command) {
        Map<String, OptionSpec> own = command.optionsMap();
        return own.containsKey(name) ? own.get(name) : own.get(OPTIONS.getOrDefault(name, name));
    }

    private static String nameOf(OptionSpec option, String typed) {
        return List.of(option.names()).contains(typed) ? typed : option.longestName();
    }
}
