package io.lograft.cli.kafka;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CommandOutputStream;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A Kafka tool's command line, translated into the client calls and Lograft commands that execute it.
 *
 * @param work direct client calls, which run first
 * @param steps Lograft commands; those of one item run in order, and the items run side by side; a failed one does not
 *     stop the others
 */
public record TranslatedKafkaCommand(KafkaToolCommandLine line, Work work, List<Step> steps) {
    /** Work that no command of ours does. */
    public interface Work {
        Work NONE = (clients, out) -> {};

        /** Prints as Kafka's tool does; throws {@link io.lograft.cli.CliFailure}, or what its clients throw. */
        void run(KafkaToolClients clients, CommandOutputStream out);
    }

    /**
     * One command of ours.
     *
     * @param command the words after {@code lograft}
     * @param shape turns its output into that of Kafka's tool
     * @param isHarmless tells by the result of a command that failed whether Kafka's tool would call it a success
     * @param item names what it works on, if other steps may work on that too
     */
    record Step(
            List<String> command, Output shape, Optional<Predicate<CliCommandResult>> isHarmless, List<String> item) {
        Step harmlessIf(Predicate<CliCommandResult> result) {
            return new Step(command, shape, Optional.of(result), item);
        }

        Step on(String... names) {
            return new Step(command, shape, isHarmless, List.of(names));
        }
    }

    /** How a command's output is printed. */
    sealed interface Output {
        /** Prints the output unchanged, while the command runs. */
        Output PASSTHROUGH = new Passthrough();

        /** Prints nothing, because Kafka's tool is silent on success. */
        Output NOTHING = new FixedText("");

        /** See {@link #PASSTHROUGH}. */
        record Passthrough() implements Output {}

        /**
         * Formats the command's result once it has finished.
         *
         * @param stdout returns the text for standard output
         * @param stderr returns the text for standard error
         * @param printer writes the text for standard output
         */
        record Formatted(
                Function<CliCommandResult, String> stdout,
                Function<CliCommandResult, String> stderr,
                BiConsumer<PrintStream, String> printer)
                implements Output {}

        /** A fixed text, if the command succeeds. */
        record FixedText(String text) implements Output {}

        /** Formats each consumed record. */
        record Records(ConsoleConsumerFormatter format) implements Output {}
    }

    /** Returns the steps of each item, in the order of the items' first steps. */
    List<List<Step>> stepsByItem() {
        return List.copyOf(steps.stream()
                .collect(Collectors.groupingBy(Step::item, LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    static TranslatedKafkaCommand of(KafkaToolCommandLine line, Step... steps) {
        return of(line, List.of(steps));
    }

    static TranslatedKafkaCommand of(KafkaToolCommandLine line, List<Step> steps) {
        return new TranslatedKafkaCommand(line, Work.NONE, steps);
    }

    public static TranslatedKafkaCommand by(KafkaToolCommandLine line, Work work) {
        return new TranslatedKafkaCommand(line, work, List.of());
    }

    static Step step(KafkaToolCommandLine.Command command, Output output) {
        List<String> words = command.build();
        return new Step(words, output, Optional.empty(), words);
    }

    /** Creates a step whose result is formatted for standard output. */
    static Step step(KafkaToolCommandLine.Command command, Function<CliCommandResult, String> stdout) {
        return step(command, stdout, result -> "");
    }

    /** Creates a step whose result is formatted for both standard output and standard error. */
    static Step step(
            KafkaToolCommandLine.Command command,
            Function<CliCommandResult, String> stdout,
            Function<CliCommandResult, String> stderr) {
        return step(command, new Output.Formatted(stdout, stderr, PrintStream::print));
    }
}
