package io.lograft.cli.cluster;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.StartTimeoutOption;
import io.lograft.cli.StartupRetry;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code cluster events}: prints or follows the cluster's recent events, such as leader and ISR changes. */
@Command(
        name = "events",
        description = {
            "Show what changed: brokers, controller, leaders, ISRs, moves, topics, settings.",
            "A broker remembers the last 2,000 events since its start. With --output json, each line is one document."
        },
        footer = {"", "Example:", "  lograft cluster events --follow"})
final class EventsCommand extends ConnectedCommand {
    private static final long POLL_MS = 500;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep running, and print events as they happen.")
    private boolean isFollowing;

    @Mixin
    private StartTimeoutOption startTimeout;

    private long index;
    /**
     * The events printed for that index. The controller changes without a new index, so the last index is asked for
     * again.
     */
    private final List<String> printed = new ArrayList<>();

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        Operations operations = cluster.admin().operations();
        StartupRetry start = new StartupRetry(
                context, startTimeout.orElse(isFollowing ? StartTimeoutOption.UNLIMITED : Duration.ZERO));
        printNew(context, start.call(() -> operations.events(0)));
        boolean wasAnswered = true;
        while (isFollowing && context.out().flushChecked()) {
            Thread.sleep(POLL_MS);
            try {
                printNew(context, operations.events(index));
                wasAnswered = true;
            } catch (LograftException failed) {
                if (!failed.code().isRetriable()) {
                    throw failed;
                }
                if (wasAnswered) {
                    context.err().println("waiting: " + failed.getMessage());
                }
                wasAnswered = false;
            }
        }
        return CliCommandResult.NONE;
    }

    private void printNew(CliContext context, List<Operations.Event> events) {
        List<String> known = new ArrayList<>(printed);
        for (Operations.Event event : events) {
            if (event.index() > index) {
                index = event.index();
                printed.clear();
                known.clear();
            }
            if (!known.remove(event.text())) {
                printed.add(event.text());
                print(context, event);
            }
        }
    }

    private static void print(CliContext context, Operations.Event event) {
        record Happened(Instant timeMs, long index, String kind, String text) {}
        context.print(CliCommandResult.of(
                new Happened(event.time(), event.index(), event.kind(), event.text()),
                event.time().truncatedTo(ChronoUnit.SECONDS) + "  " + event.text()));
    }
}
