package io.lograft.cli.kafka;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.KafkaToolOutputFormat;
import io.lograft.cli.NestedCommands;
import io.lograft.cli.RootCommand;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Output;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Step;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Runs one step of a Kafka tool, and prints its output as that tool does. */
record KafkaToolStepRunner(NestedCommands commands, CommandOutputStream out, PrintStream err) {
    /** Returns whether the step has succeeded. */
    boolean run(Step step) {
        return switch (step.shape()) {
            case Output.Passthrough unchanged ->
                command(step, KafkaToolOutputFormat.NONE, CommandOutputStream.to(out), err);
            case Output.Formatted formatted -> run(step, formatted);
            case Output.FixedText fixedText -> {
                boolean isDone = command(
                        step, KafkaToolOutputFormat.NONE, CommandOutputStream.to(OutputStream.nullOutputStream()), err);
                out.print(isDone ? fixedText.text() : "");
                yield isDone;
            }
            case Output.Records records -> {
                AtomicLong count = new AtomicLong();
                KafkaToolOutputFormat counting = KafkaToolOutputFormat.ofRecords(record -> {
                    byte[] text = records.format().print(record);
                    count.incrementAndGet();
                    return text;
                });
                // Gets the stream itself, so that it stops reading when the reader of a pipe has gone.
                boolean isDone = command(step, counting, out, err);
                err.println("Processed a total of " + count.get() + " messages");
                yield isDone;
            }
        };
    }

    /**
     * Runs a step and formats its result. A command may have a result and still fail, such as an election that succeeds
     * for only some partitions.
     */
    private boolean run(Step step, Output.Formatted shape) {
        List<CliCommandResult> results = new ArrayList<>();
        ByteArrayOutputStream heldBack = new ByteArrayOutputStream();
        PrintStream notes =
                step.isHarmless().isPresent() ? new PrintStream(heldBack, true, StandardCharsets.UTF_8) : err;
        boolean isDone =
                command(step, KafkaToolOutputFormat.ofResults(results::add), CommandOutputStream.to(out), notes);
        Optional<CliCommandResult> result = results.stream()
                .filter(printed -> printed.document().isPresent())
                .findFirst();
        result.map(shape.stdout()).ifPresent(text -> shape.printer().accept(out, text));
        result.map(shape.stderr()).ifPresent(err::print);
        if (isDone || step.isHarmless().flatMap(result::filter).isPresent()) {
            return true;
        }
        err.print(heldBack.toString(StandardCharsets.UTF_8));
        return false;
    }

    private boolean command(Step step, KafkaToolOutputFormat format, CommandOutputStream output, PrintStream notes) {
        String[] words = step.command().toArray(String[]::new);
        return commands.run(words, format, output, notes).status() == RootCommand.DONE;
    }
}
