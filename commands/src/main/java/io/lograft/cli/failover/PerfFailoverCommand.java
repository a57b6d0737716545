package io.lograft.cli.failover;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.local.LocalCluster;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.LograftOptions;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code perf failover}: measures how long clients cannot write when brokers are killed, paused, stopped and restarted.
 */
@Command(
        name = "failover",
        description = {
            "Kill, pause, stop and restart brokers of a local cluster under a steady load, and measure it.",
            "The load is acks=all, on a topic of its own. Latency counts from the moment at which a record was due.",
            "With --event command it tests any cluster at --bootstrap, and --run causes the fault."
        },
        footer = {"", "Example:", "  lograft perf failover --dir data/local"})
public final class PerfFailoverCommand implements Callable<Integer> {
    private static final Duration START_MAX = Duration.ofSeconds(60);
    private static final int WARM_UP_MS = 5_000;
    private static final int CALM_SECONDS_MAX = 3_600;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--event",
            paramLabel = "E,…",
            split = ",",
            defaultValue = "kill-leader,kill-controller,pause-leader,stop-leader,stop-controller,rolling-restart",
            description = "What to do, in this order: ${DEFAULT-VALUE}. Default: all these.")
    private List<String> events;

    @Option(names = "--runs", paramLabel = "N", defaultValue = "1", description = "Rounds of all events. Default: 1.")
    private int runs;

    @Option(
            names = "--calm",
            paramLabel = "SECONDS",
            defaultValue = "1.5",
            description = "How long the load runs before each event, once the cluster is healthy. Default: 1.5.")
    private double calmSeconds;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "data/local",
            description = "Directory of the local cluster. Default: ./data/local.")
    private Path directory;

    @Option(names = "--run", paramLabel = "COMMAND", description = "The shell command of the event \"command\".")
    private String strikeCommand;

    @Option(names = "--heal", paramLabel = "COMMAND", description = "The shell command that undoes it.")
    private String healCommand;

    @Mixin
    private LoadOptions loadOptions;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<InjectedFaultType> parsed = parseEvents();
        if (!(calmSeconds >= 0 && calmSeconds <= CALM_SECONDS_MAX)) {
            throw new ParameterException(
                    spec.commandLine(), "--calm is 0 to " + CALM_SECONDS_MAX + " seconds, not " + calmSeconds);
        }
        CliContext context = CliContext.of(spec);
        boolean isLocal = parsed.stream().anyMatch(event -> event != InjectedFaultType.COMMAND);
        LocalCluster local = isLocal ? LocalCluster.open(directory, 0) : null;
        String bootstrap = isLocal ? local.bootstrap() : context.bootstrap();
        Credentials credentials = isLocal ? local.credentials() : context.credentials();
        String topic =
                "failover-" + Integer.toHexString(ThreadLocalRandom.current().nextInt());
        try (Lograft producerClient = Lograft.connect(LograftOptions.of(bootstrap), credentials);
                Lograft adminClient = Lograft.connect(LograftOptions.of(bootstrap), credentials)) {
            adminClient.admin().createTopic(loadOptions.topic(topic));
            try (Producer producer = producerClient.producer();
                    FailoverLoadGenerator load = loadOptions.start(producer, topic)) {
                PerfFailoverClusterPoller poller = new PerfFailoverClusterPoller(adminClient.admin(), topic);
                try (var _ = WaitNotice.of(context.err(), "warming up")) {
                    Thread.sleep(WARM_UP_MS);
                }
                return runAll(
                        parsed,
                        local,
                        poller,
                        new PerfFailoverTrial(load, poller, Math.round(calmSeconds * 1000)),
                        context);
            } finally {
                adminClient.admin().deleteTopic(topic);
            }
        }
    }

    private List<InjectedFaultType> parseEvents() {
        List<InjectedFaultType> parsed;
        try {
            parsed = events.stream().map(InjectedFaultType::parse).toList();
        } catch (IllegalArgumentException unknown) {
            throw new ParameterException(
                    spec.commandLine(), "--event is one of " + List.of(InjectedFaultType.values()), unknown);
        }
        if (parsed.contains(InjectedFaultType.COMMAND) != (strikeCommand != null)) {
            throw new ParameterException(spec.commandLine(), "--event command and --run must be used together");
        }
        return parsed;
    }

    private int runAll(
            List<InjectedFaultType> all,
            LocalCluster local,
            PerfFailoverClusterPoller poller,
            PerfFailoverTrial trial,
            CliContext context)
            throws IOException, InterruptedException {
        Report report = new Report(context);
        int unsuccessful = 0;
        for (int run = 1; run <= runs; run++) {
            for (InjectedFaultType event : all) {
                try {
                    PerfFailoverTrial.Outcome outcome;
                    try (var _ = WaitNotice.of(context.err(), "measuring " + event + ", run " + run + " of " + runs)) {
                        outcome = trial.run(() -> event == InjectedFaultType.COMMAND
                                ? new ShellCommandFault(strikeCommand, healCommand)
                                : LocalClusterFault.choose(event, local, poller));
                    }
                    report.outcome(run, event, outcome);
                    unsuccessful += outcome.failed() == 0 ? 0 : 1;
                } catch (CliFailure | LograftException failed) {
                    // Restart the stopped brokers, and continue with the next event.
                    unsuccessful++;
                    report.failure(run, event, failed.getMessage());
                    if (local != null) {
                        local.start(START_MAX);
                    }
                }
            }
        }
        report.end();
        if (unsuccessful > 0) {
            throw new CliFailure(
                    "NOT_CLEAN",
                    "records or the run itself failed in " + unsuccessful + " of " + (long) runs * all.size()
                            + " events");
        }
        return 0;
    }

    /** The options of the load. */
    static final class LoadOptions {
        @Option(names = "--rate", defaultValue = "1000", description = "Records per second. Default: 1000.")
        private int rate;

        @Option(
                names = "--size",
                paramLabel = "BYTES",
                defaultValue = "1024",
                description = "Size of a value. Default: 1024.")
        private int sizeBytes;

        @Option(
                names = {"-p", "--partitions"},
                defaultValue = "6",
                description = "Partitions of the topic. Default: 6.")
        private int partitions;

        @Option(
                names = {"-r", "--replicas"},
                defaultValue = "3",
                description = "Its replication factor. Default: 3.")
        private int replicas;

        @Option(
                names = {"-c", "--config"},
                paramLabel = "K=V",
                description = "Setting of the topic.")
        private Map<String, String> configs = Map.of();

        private NewTopic topic(String name) {
            return new NewTopic(name, partitions, replicas, configs);
        }

        private FailoverLoadGenerator start(Producer producer, String topic) {
            return FailoverLoadGenerator.start(producer, topic, partitions, rate, sizeBytes);
        }
    }

    /** Prints each outcome as it comes as a line of JSON, or all of them as a table in the end. */
    private static final class Report {
        private final CliContext context;
        private final TextTable table = new TextTable(
                "RUN",
                "EVENT",
                "BROKER",
                "WRITABLE AFTER MS",
                "FAILED",
                "P99 MS",
                "MAX MS",
                "IN SYNC AFTER MS",
                "HEAL P99 MS",
                "HEAL MAX MS");

        private record Measured(
                String event, int run, @Json.Flat PerfFailoverTrial.Measures measures) {}

        private record Failed(String event, int run, String error) {}

        private Report(CliContext context) {
            this.context = context;
        }

        private void outcome(int run, InjectedFaultType event, PerfFailoverTrial.Outcome outcome) {
            context.print(CliCommandResult.of(new Measured(event.toString(), run, outcome.json()), out -> {
                context.err()
                        .println("run " + run + ", " + event + ": writable after "
                                + ms(outcome.strike().longestGapMs()) + " ms");
                PerfFailoverStatsWindow.Stats heal = outcome.heal();
                table.row(
                        run,
                        event,
                        outcome.victim(),
                        ms(outcome.strike().longestGapMs()),
                        outcome.failed(),
                        ms(outcome.strike().p99Ms()),
                        ms(outcome.strike().maxMs()),
                        outcome.inSyncMs() == null ? "-" : ms(outcome.inSyncMs()),
                        heal == null ? "-" : ms(heal.p99Ms()),
                        heal == null ? "-" : ms(heal.maxMs()));
            }));
        }

        private void failure(int run, InjectedFaultType event, String message) {
            context.print(CliCommandResult.of(new Failed(event.toString(), run, message), out -> {
                context.err().println("run " + run + ", " + event + " FAILED: " + message);
                table.row(run, event, "-", "FAILED", "-", "-", "-", "-", "-", "-");
            }));
        }

        private void end() {
            context.print(CliCommandResult.onlyAsText(out -> out.print(table)));
        }

        private static String ms(double value) {
            return String.format(Locale.ROOT, "%.1f", value);
        }
    }
}
