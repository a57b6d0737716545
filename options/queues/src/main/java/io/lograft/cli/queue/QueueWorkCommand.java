package io.lograft.cli.queue;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.StartTimeoutOption;
import io.lograft.cli.StartupRetry;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.QueueOptions;
import io.lograft.model.Amount;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code queue work}: runs a program for each record of a queue, and acknowledges the record if the program exits with
 * status 0. The SDK's threads run the program while the main thread waits. A local failure, such as a missing program,
 * ends the command without counting as a delivery attempt of any record.
 */
@Command(
        name = "work",
        description = {
            "Run a command for each record of a queue, with the value on its standard input.",
            "Exit status 0 acknowledges the record. Any other is a failed attempt.",
            "The command gets the variables LOGRAFT_RECORD_KEY, _TOPIC, _PARTITION, _OFFSET and _ATTEMPT."
        },
        footer = {"", "Example:", "  lograft queue work billing --concurrency 8 -- ./send-invoice.sh"})
final class QueueWorkCommand extends QueueSubcommand {
    /** How long a signal waits for the programs that are running. Kubernetes kills a pod after 30 s. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(25);

    /**
     * systemd and Ctrl-C signal the programs together with the worker, and a program may end before the worker has
     * noticed. So a failure counts only after this time. A program that handles the signal may exit with any status.
     */
    private static final long FAILURE_WAIT_MS = 250;

    /** How long to wait for the worker's own shutdown before a program killed by a stop signal counts as failed. */
    private static final long SIGNAL_WAIT_MS = 5_000;

    private static final long CHECK_INTERVAL_MS = 500;
    private static final int CONCURRENCY_MAX = 1_000;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments, after --.")
    private List<String> command;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            defaultValue = "1",
            description = "How many commands run at a time. Default: ${DEFAULT-VALUE}.")
    private int concurrency;

    @Option(
            names = "--topic",
            paramLabel = "T",
            split = ",",
            description = "Work on this topic only; may be repeated. A missing queue is then created."
                    + " Default: all topics of the queue.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--until-empty", description = "End when the queue has no unfinished record.")
    private boolean isUntilEmpty;

    @Mixin
    private StartTimeoutOption startTimeout;

    private final CountDownLatch end = new CountDownLatch(1);
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        if (concurrency < 1 || concurrency > CONCURRENCY_MAX) {
            throw wrongUsage("--concurrency must be from 1 to " + CONCURRENCY_MAX + ", not " + concurrency);
        }
        PerRecordProcessRunner program = new PerRecordProcessRunner(command, context.out(), context.err());
        StartupRetry start = new StartupRetry(
                context, startTimeout.orElse(isUntilEmpty ? StartTimeoutOption.OF_JOB : StartTimeoutOption.UNLIMITED));
        try (QueueConsumer worker = start.call(() -> join(cluster))) {
            context.gracefulExit().onSignal(end::countDown, SHUTDOWN_TIMEOUT, program::kill);
            Thread.ofPlatform().daemon().name("queue work").start(() -> {
                try {
                    worker.process(concurrency, delivery -> handle(context, program, delivery));
                } catch (LograftException | IllegalStateException ended) {
                    stop(ended);
                }
            });
            awaitEnd(context, cluster);
        }
        context.err()
                .println(Amount.of(acknowledged.get(), "record") + " acknowledged, "
                        + Amount.of(failed.get(), "attempt") + " failed");
        if (failure.get() != null) {
            throw failure.get();
        }
        record Worked(String queue, long acknowledged, long failedAttempts) {}
        return CliCommandResult.onlyAsDocument(new Worked(queue, acknowledged.get(), failed.get()));
    }

    /** Each attempt is a new member, because a failed one may still be leaving the queue. */
    private QueueConsumer join(Lograft cluster) {
        QueueConsumer worker = cluster.queue(queue, QueueOptions.defaults().withClientId("lograft-queue-work"));
        try {
            return worker.subscribe(topics);
        } catch (LograftException failed) {
            worker.close();
            throw failed;
        }
    }

    private void awaitEnd(CliContext context, Lograft cluster) throws InterruptedException {
        while (!end.await(CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
            if (isUntilEmpty && isEmpty(context, cluster)) {
                end.countDown();
            }
        }
    }

    private boolean isEmpty(CliContext context, Lograft cluster) {
        try {
            return cluster.queues().describe(queue).partitions().stream()
                    .filter(progress -> topics.isEmpty()
                            || topics.contains(progress.partition().topic()))
                    .allMatch(progress ->
                            progress.lag() == 0 && progress.obstacle().isEmpty());
        } catch (LograftException unknown) {
            if (!unknown.code().isRetriable()) {
                throw unknown;
            }
            context.err().println("warning: it is not known whether the queue is empty: " + unknown.getMessage());
            return false;
        }
    }

    /** Ends the command with this failure, unless the shutdown has already begun and so has caused it. */
    private void stop(RuntimeException why) {
        if (!isEnding()) {
            failure.compareAndSet(null, why);
        }
        end.countDown();
    }

    private boolean isEnding() {
        return end.getCount() == 0;
    }

    private boolean endsWithin(long ms) throws InterruptedException {
        return end.await(ms, TimeUnit.MILLISECONDS);
    }

    private void handle(CliContext context, PerRecordProcessRunner program, Delivery delivery)
            throws InterruptedException {
        ConsumerRecord record = delivery.record();
        PerRecordProcessRunner.Exit exit = isEnding() ? null : runOrStop(context, program, delivery);
        CompletableFuture<Void> stored;
        if (exit == null
                || (exit.status() != 0 && endsWithin(exit.isByStopSignal() ? SIGNAL_WAIT_MS : FAILURE_WAIT_MS))) {
            stored = delivery.release();
        } else if (exit.status() == 0) {
            stored = delivery.ack().thenRun(acknowledged::incrementAndGet);
        } else {
            failed.incrementAndGet();
            note(context, record + ", attempt " + delivery.attempt() + ": " + exit.reason());
            stored = delivery.retry(exit.reason());
        }
        stored.exceptionally(unconfirmed -> {
            note(context, record + ": the broker has not confirmed the outcome, so the record may come again");
            return null;
        });
    }

    /**
     * Runs the program for one record, and returns how it exited. Returns null if the program could not run, or its
     * output could not be written.
     */
    private PerRecordProcessRunner.Exit runOrStop(CliContext context, PerRecordProcessRunner program, Delivery delivery)
            throws InterruptedException {
        try {
            ConsumerRecord record = delivery.record();
            PerRecordProcessRunner.Exit exit =
                    program.run(record.value(), PerRecordProcessRunner.variables(record, delivery.attempt()));
            if (context.out().flushChecked()) {
                return exit;
            }
            end.countDown();
        } catch (IOException missing) {
            // The signal may also have hit a program that was just being started.
            if (!endsWithin(FAILURE_WAIT_MS)) {
                stop(new CliFailure("COMMAND", missing.getMessage()));
            }
        } catch (CliFailure unwritten) {
            stop(unwritten);
        }
        return null;
    }

    private static void note(CliContext context, String text) {
        context.err().println("warning: " + TerminalEscaper.escapeLine(text));
    }
}
