package io.lograft.cli.kafka;

import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The Lograft commands that stand for a command line of one of Kafka's tools.
 *
 * @param steps run one after the other, until one fails
 * @param notes for the user
 */
record Translation(List<Step> steps, List<String> notes) {
    /**
     * One command of ours.
     *
     * @param command the words after {@code lograft}
     * @param shape turns its output into that of Kafka's tool
     * @param areFailuresShown true where the output reports the problem, and Kafka's tool does not call it a failure
     */
    record Step(List<String> command, Shape shape, boolean areFailuresShown) {
        Step withFailuresShown() {
            return new Step(command, shape, true);
        }
    }

    /** How a command's output is printed. */
    sealed interface Shape {
        /** As it comes, also while the command goes on. */
        Shape AS_IT_IS = new AsItIs();

        /** Not at all: Kafka's tool says nothing where all is well. */
        Shape NOTHING = new Whole(output -> "", output -> "");

        /** See {@link #AS_IT_IS}. */
        record AsItIs() implements Shape {}

        /**
         * All of it at the end.
         *
         * @param print for the standard output
         * @param aside for the other one
         */
        record Whole(UnaryOperator<String> print, UnaryOperator<String> aside) implements Shape {
            Whole(UnaryOperator<String> print) {
                this(print, output -> "");
            }
        }

        /** Line by line, each a record in JSON. */
        record Records(ConsoleFormat format) implements Shape {}
    }

    static Translation of(ToolLine line, Step... steps) {
        return new Translation(List.of(steps), line.notes());
    }

    static Step step(ToolLine.Command command, Shape shape) {
        return new Step(List.copyOf(command.words()), shape, false);
    }

    /** A command whose JSON document is printed by this. */
    static Step step(ToolLine.Command command, UnaryOperator<String> print) {
        return step(command, print, output -> "");
    }

    /** The same, with something for the standard error, too. */
    static Step step(ToolLine.Command command, UnaryOperator<String> print, UnaryOperator<String> aside) {
        return step(command.with("--output", "json"), new Shape.Whole(print, aside));
    }
}
