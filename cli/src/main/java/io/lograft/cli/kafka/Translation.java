package io.lograft.cli.kafka;

import io.lograft.cli.Result;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What stands for a command line of one of Kafka's tools.
 *
 * @param work done first, by a client
 * @param steps Lograft commands, run one after the other; one that fails stops no other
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
        /** As it comes, also while the command goes on. */
        Shape AS_IT_IS = new AsItIs();

        /** Not at all: Kafka's tool says nothing where all is well. */
        Shape NOTHING = new Sentence("");

        /** See {@link #AS_IT_IS}. */
        record AsItIs() implements Shape {}

        /**
         * From the command's result, at the end.
         *
         * @param print for the standard output
         * @param aside for the other one
         */
        record Whole(Function<Result, String> print, Function<Result, String> aside) implements Shape {}

        /** A fixed text, if the command succeeds. */
        record Sentence(String text) implements Shape {}

        /** Record by record. */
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

    /** A command whose result is printed by this. */
    static Step step(ToolLine.Command command, Function<Result, String> print) {
        return step(command, print, result -> "");
    }

    /** The same, with something for the standard error, too. */
    static Step step(ToolLine.Command command, Function<Result, String> print, Function<Result, String> aside) {
        return step(command, new Shape.Whole(print, aside));
    }
}
