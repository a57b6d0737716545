package io.lograft.cli.kafka;

import io.lograft.cli.Result;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A Kafka tool's command line, translated into the client calls and Lograft commands that execute it.
 *
 * @param work direct client calls, which run first
 * @param steps Lograft commands, run in order; a failed one does not stop the others
 */
record Translation(ToolLine line, Work work, List<Step> steps) {
    /** Work that no command of ours does. */
    interface Work {
        Work NONE = (clients, out) -> {};

        /** Prints as Kafka's tool does; throws {@link io.lograft.cli.CliFailure}, or what its clients throw. */
        void run(ToolClients clients, PrintStream out);
    }

    /**
     * One command of ours.
     *
     * @param command the words after {@code lograft}
     * @param shape turns its output into that of Kafka's tool
     * @param isHarmless tells by the result of a command that failed whether Kafka's tool would call it a success
     */
    record Step(List<String> command, Shape shape, Optional<Predicate<Result>> isHarmless) {
        Step harmlessIf(Predicate<Result> result) {
            return new Step(command, shape, Optional.of(result));
        }
    }

    /** How a command's output is printed. */
    sealed interface Shape {
        /** Prints the output unchanged, while the command runs. */
        Shape AS_IT_IS = new AsItIs();

        /** Prints nothing, because Kafka's tool is silent on success. */
        Shape NOTHING = new Sentence("");

        /** See {@link #AS_IT_IS}. */
        record AsItIs() implements Shape {}

        /**
         * Formats the command's result once it has finished.
         *
         * @param print returns the text for standard output
         * @param aside returns the text for standard error
         */
        record Whole(Function<Result, String> print, Function<Result, String> aside) implements Shape {}

        /** A fixed text, if the command succeeds. */
        record Sentence(String text) implements Shape {}

        /** Formats each consumed record. */
        record Records(ConsoleFormat format) implements Shape {}
    }

    static Translation of(ToolLine line, Step... steps) {
        return of(line, List.of(steps));
    }

    static Translation of(ToolLine line, List<Step> steps) {
        return new Translation(line, Work.NONE, steps);
    }

    static Translation by(ToolLine line, Work work) {
        return new Translation(line, work, List.of());
    }

    static Step step(ToolLine.Command command, Shape shape) {
        return new Step(List.copyOf(command.words()), shape, Optional.empty());
    }

    /** Creates a step whose result is formatted for standard output. */
    static Step step(ToolLine.Command command, Function<Result, String> print) {
        return step(command, print, result -> "");
    }

    /** Creates a step whose result is formatted for both standard output and standard error. */
    static Step step(ToolLine.Command command, Function<Result, String> print, Function<Result, String> aside) {
        return step(command, new Shape.Whole(print, aside));
    }
}
