package io.lograft.cli.perf;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ProgressPrinter;
import io.lograft.cli.TextTable;
import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.model.Amount;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code perf latency}: measures acknowledgement and end-to-end latency at a fixed produce rate. */
@Command(
        name = "latency",
        description = {
            "Write records at a fixed rate, read them at the topic's end, and measure how long both take.",
            "Latency counts from the moment at which a record was due, even if it was sent later."
        },
        footer = {"", "Example:", "  lograft perf latency load --records 20000 --rate 2000"})
final class PerfLatencyCommand implements Callable<Integer> {
    private static final double RATE_MIN = 0.01;
    private static final double RATE_MAX = 10_000_000;
    private static final int SIZE_BYTES_MAX = 8 << 20;
    private static final double DURATION_SECONDS_DEFAULT = 30;
    private static final double SECONDS_MAX = 30 * 24 * 3_600;
    private static final double MICROS_PER_MS = 1000;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "TOPIC", description = "Topic to write to and to read.")
    private String topic;

    @Option(
            names = "--rate",
            paramLabel = "R",
            defaultValue = "1000",
            description = "Records per second, over all partitions. Default: 1000.")
    private double rate;

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            description = "How long to write, after the warm-up. Default: 30.")
    private Double durationSeconds;

    @Option(names = "--records", paramLabel = "N", description = "Records to write, instead of a duration.")
    private Long records;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "5",
            description = "Write for this long first; these records do not count. Default: 5.")
    private double warmUpSeconds;

    @Option(
            names = "--arrival-seconds",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "An acknowledged record that is not read within this time counts as missing. Default: 30.")
    private double arrivalSeconds;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            defaultValue = "200",
            description = "Size of a value. Default: 200.")
    private int sizeBytes;

    @Mixin
    private PerfProducerOptions writeOptions;

    @Override
    public Integer call() throws InterruptedException {
        check();
        ProducerOptions options = writeOptions.producer(spec);
        CliContext context = CliContext.of(spec);
        // Two connections, as if one application wrote and another one read.
        try (Lograft writing = context.connectWithSdkTimeouts();
                Lograft reading = context.connectWithSdkTimeouts()) {
            TopicDurabilitySettings settings = writeOptions.prepare(writing.admin(), topic);
            try (Producer producer = writing.producer(options);
                    Consumer consumer = reading.consumer()) {
                PerfLatencyRun.Load load = load();
                PerfLatencyRun run = new PerfLatencyRun(producer, consumer, load);
                try (ProgressPrinter progress =
                        ProgressPrinter.ofRecords("perf latency", load.total(), context.err())) {
                    run.run(progress);
                }
                print(context, settings, run.tracker());
                return exitStatus(run.tracker().outcome());
            }
        }
    }

    private void check() {
        require(rate >= RATE_MIN && rate <= RATE_MAX, "--rate is " + RATE_MIN + " to 10000000 records/s, not " + rate);
        require(durationSeconds == null || records == null, "--duration and --records exclude each other");
        require(durationSeconds == null || isTime(durationSeconds), times("--duration", durationSeconds));
        require(
                warmUpSeconds >= 0 && warmUpSeconds <= SECONDS_MAX,
                "--warm-up must be from 0 to " + Math.round(SECONDS_MAX) + " s, not " + warmUpSeconds);
        require(isTime(arrivalSeconds), times("--arrival-seconds", arrivalSeconds));
        require(
                records == null || (records > 0 && records <= rate * SECONDS_MAX),
                "--records must be positive, and at --rate take at most " + Math.round(SECONDS_MAX) + " s, not "
                        + records);
        require(
                recordsToCount() > 0,
                "--rate " + rate + " for --duration " + durationToCount() + " s is less than one record");
        require(
                sizeBytes >= PerfPayload.SIZE_BYTES_MIN && sizeBytes <= SIZE_BYTES_MAX,
                "--size must be at least " + PerfPayload.SIZE_BYTES_MIN
                        + ", to hold each record's id, and at most " + SIZE_BYTES_MAX + ", not "
                        + sizeBytes);
    }

    private static boolean isTime(double seconds) {
        return seconds > 0 && seconds <= SECONDS_MAX;
    }

    private static String times(String option, Double seconds) {
        return option + " must be positive and at most " + Math.round(SECONDS_MAX) + " s, not " + seconds;
    }

    private void require(boolean isGood, String message) {
        if (!isGood) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private long recordsToCount() {
        return records != null ? records : Math.round(rate * durationToCount());
    }

    private double durationToCount() {
        return durationSeconds == null ? DURATION_SECONDS_DEFAULT : durationSeconds;
    }

    private PerfLatencyRun.Load load() {
        return new PerfLatencyRun.Load(
                topic,
                sizeBytes,
                rate,
                Math.round(rate * warmUpSeconds),
                recordsToCount(),
                Duration.ofMillis(Math.round(arrivalSeconds * 1000)));
    }

    private void print(CliContext context, TopicDurabilitySettings settings, PerfLatencyTracker ledger) {
        PerfLatencyTracker.Outcome outcome = ledger.outcome();
        PerfLatencyTracker.Outcome warmUp = ledger.warmUpOutcome();
        context.print(CliCommandResult.of(json(settings, ledger, outcome, warmUp), out -> {
            out.println("Topic " + topic + ": " + writeOptions.text(settings) + ", " + PerfThroughputStats.decimal(rate)
                    + " records/s wanted");
            TextTable latencies = new TextTable("LATENCY MS", "ACKNOWLEDGED", "END TO END");
            Percentiles acknowledged = latencies(outcome.acknowledgementUs());
            Percentiles endToEnd = latencies(outcome.endToEndUs());
            latencies.row(
                    "p50", PerfThroughputStats.decimal(acknowledged.p50), PerfThroughputStats.decimal(endToEnd.p50));
            latencies.row(
                    "p95", PerfThroughputStats.decimal(acknowledged.p95), PerfThroughputStats.decimal(endToEnd.p95));
            latencies.row(
                    "p99", PerfThroughputStats.decimal(acknowledged.p99), PerfThroughputStats.decimal(endToEnd.p99));
            latencies.row(
                    "p99.9",
                    PerfThroughputStats.decimal(acknowledged.p999),
                    PerfThroughputStats.decimal(endToEnd.p999));
            latencies.row(
                    "max", PerfThroughputStats.decimal(acknowledged.max), PerfThroughputStats.decimal(endToEnd.max));
            latencies.row(
                    "mean", PerfThroughputStats.decimal(acknowledged.mean), PerfThroughputStats.decimal(endToEnd.mean));
            out.print(latencies);
            out.println();
            TextTable table = new TextTable("FIGURE", "VALUE");
            PerfLatencyTracker.Arrivals arrivals = outcome.arrivals();
            table.row("records acknowledged", PerfThroughputStats.grouped(outcome.acknowledged()));
            table.row("seconds", PerfThroughputStats.decimal(ledger.seconds()));
            table.row("records/s", PerfThroughputStats.decimal(recordsPerSecond(ledger, outcome)));
            table.row("failed", PerfThroughputStats.grouped(outcome.failed()));
            table.row("read in time", PerfThroughputStats.grouped(arrivals.inTime()));
            table.row("missing", PerfThroughputStats.grouped(arrivals.missing()));
            table.row("of these, read late", PerfThroughputStats.grouped(arrivals.late()));
            table.row("read again", PerfThroughputStats.grouped(arrivals.duplicates()));
            table.row("left out, of the warm-up", PerfThroughputStats.grouped(warmUp.sent()));
            table.row("left out, not of this run", PerfThroughputStats.grouped(ledger.foreign()));
            out.print(table);
        }));
    }

    private record Measured(
            String test,
            String topic,
            int recordBytes,
            double targetRate,
            long sent,
            long records,
            double seconds,
            double recordsPerSecond,
            long failed,
            Optional<String> firstFailure,
            long arrived,
            long missing,
            long late,
            long duplicates,
            Percentiles latencyMs,
            Percentiles endToEndLatencyMs,
            boolean clean,
            WarmUp warmUp,
            long foreignRecords,
            RunSettings settings) {}

    private record Percentiles(double p50, double p95, double p99, double p999, double max, double mean) {}

    private record WarmUp(double seconds, long records, long failed, long missing) {}

    private record RunSettings(@Json.Flat PerfJson.WriteSettings writing, double arrivalSeconds) {}

    private Measured json(
            TopicDurabilitySettings settings,
            PerfLatencyTracker ledger,
            PerfLatencyTracker.Outcome outcome,
            PerfLatencyTracker.Outcome warmUp) {
        return new Measured(
                "latency",
                topic,
                sizeBytes,
                rate,
                outcome.sent(),
                outcome.acknowledged(),
                PerfThroughputStats.rounded(ledger.seconds()),
                PerfThroughputStats.rounded(recordsPerSecond(ledger, outcome)),
                outcome.failed(),
                Optional.ofNullable(outcome.firstFailure()).map(Throwable::getMessage),
                outcome.arrivals().inTime(),
                outcome.arrivals().missing(),
                outcome.arrivals().late(),
                outcome.arrivals().duplicates(),
                latencies(outcome.acknowledgementUs()),
                latencies(outcome.endToEndUs()),
                problems(outcome).isEmpty(),
                new WarmUp(
                        warmUpSeconds,
                        warmUp.sent(),
                        warmUp.failed(),
                        warmUp.arrivals().missing()),
                ledger.foreign(),
                new RunSettings(writeOptions.json(settings, spec), arrivalSeconds));
    }

    private static double recordsPerSecond(PerfLatencyTracker ledger, PerfLatencyTracker.Outcome outcome) {
        return ledger.seconds() == 0 ? 0 : outcome.acknowledged() / ledger.seconds();
    }

    private static Percentiles latencies(Histogram us) {
        return new Percentiles(
                us.getValueAtPercentile(50) / MICROS_PER_MS,
                us.getValueAtPercentile(95) / MICROS_PER_MS,
                us.getValueAtPercentile(99) / MICROS_PER_MS,
                us.getValueAtPercentile(99.9) / MICROS_PER_MS,
                us.getMaxValue() / MICROS_PER_MS,
                PerfThroughputStats.rounded(us.getMean() / MICROS_PER_MS));
    }

    private int exitStatus(PerfLatencyTracker.Outcome outcome) {
        List<String> problems = problems(outcome);
        if (problems.isEmpty()) {
            return 0;
        }
        String code = outcome.failed() == 0
                ? "NOT_CLEAN"
                : outcome.firstFailure().code().name();
        throw new CliFailure(code, String.join("; ", problems));
    }

    private List<String> problems(PerfLatencyTracker.Outcome outcome) {
        List<String> problems = new ArrayList<>();
        if (outcome.arrivals().missing() > 0) {
            problems.add(Amount.past(outcome.arrivals().missing(), "acknowledged record") + " not read within "
                    + arrivalSeconds + " s of their acknowledgement, "
                    + outcome.arrivals().late() + " of them later");
        }
        if (outcome.arrivals().duplicates() > 0) {
            problems.add(Amount.past(outcome.arrivals().duplicates(), "record") + " read again");
        }
        if (outcome.failed() > 0) {
            problems.add(Amount.past(outcome.failed(), "record") + " not acknowledged; the first: "
                    + outcome.firstFailure().reason());
        }
        return problems;
    }
}
