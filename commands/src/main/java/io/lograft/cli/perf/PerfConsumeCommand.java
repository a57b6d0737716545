package io.lograft.cli.perf;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ProgressPrinter;
import io.lograft.cli.TextTable;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.model.Amount;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code perf consume}: reads a topic from its beginning, checks count and order, and says how fast that was. */
@Command(
        name = "consume",
        description = {
            "Read a topic from its beginning, check count and order, and measure it.",
            "Without --records it reads what is there at the start."
        },
        footer = {"", "Example:", "  lograft perf consume load --records 1000000"})
final class PerfConsumeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "TOPIC", description = "Topic to read.")
    private String topic;

    @Option(names = "--records", paramLabel = "N", description = "Records to read; waits for them.")
    private long records;

    @Option(
            names = "--verify",
            description = "Check every byte of the records that perf produce wrote, and that each is there once.")
    private boolean isVerifying;

    @Option(names = "--prefetch-bytes", paramLabel = "B", description = "Bytes to prefetch. Default: the SDK's.")
    private Long prefetchBytes;

    @Option(
            names = "--idle-seconds",
            paramLabel = "S",
            defaultValue = "30",
            description = "Give up after this long without a record. Default: 30.")
    private int idleSeconds;

    @Mixin
    private PerfCpuSamplingOptions cpuOptions;

    @Override
    public Integer call() {
        if (records < 0 || idleSeconds <= 0 || (prefetchBytes != null && prefetchBytes <= 0)) {
            throw new ParameterException(
                    spec.commandLine(), "--records, --idle-seconds and --prefetch-bytes must be positive");
        }
        CliContext context = CliContext.of(spec);
        ConsumerOptions.Builder options = ConsumerOptions.builder();
        if (prefetchBytes != null) {
            options.prefetchBytes(prefetchBytes);
        }
        try (Lograft cluster = context.connectWithSdkTimeouts();
                Consumer consumer = cluster.consumer(options.build())) {
            TopicDurabilitySettings settings =
                    TopicDurabilitySettings.of(cluster.admin().describeTopic(topic));
            PerfConsumeRun run = new PerfConsumeRun(consumer, topic, records, isVerifying);
            PerfThroughputStats stats = measure(run, cpuOptions.open(cluster.admin()), context);
            print(context, settings, run, stats);
            check(run);
            return 0;
        }
    }

    private PerfThroughputStats measure(PerfConsumeRun run, BrokerCpuSampler brokerCpu, CliContext context) {
        OptionalDouble brokersBefore = brokerCpu.seconds();
        double clientBefore = BrokerCpuSampler.ofThisProcess();
        double seconds;
        try (ProgressPrinter progress = ProgressPrinter.ofRecords("perf consume", run.expected(), context.err())) {
            seconds = run.run(topic, Duration.ofSeconds(idleSeconds), progress);
        }
        double clientCpu = BrokerCpuSampler.ofThisProcess() - clientBefore;
        return new PerfThroughputStats(
                run.records(),
                run.bytes(),
                seconds,
                clientCpu,
                BrokerCpuSampler.difference(brokersBefore, brokerCpu.seconds()));
    }

    private void print(
            CliContext context, TopicDurabilitySettings settings, PerfConsumeRun run, PerfThroughputStats stats) {
        PerfPayloadVerifier payloads = run.payloads();
        PerfJson.Consumed document = new PerfJson.Consumed(
                "consume",
                topic,
                stats.json(),
                run.expected(),
                PerfThroughputStats.rounded(run.firstRecordSeconds()),
                run.offsets().skipped(),
                run.offsets().repeated(),
                Optional.ofNullable(payloads).map(PerfConsumeCommand::json),
                run.isClean() && run.isComplete(),
                settings);
        context.print(CliCommandResult.of(document, out -> {
            out.println("Topic " + topic + ": " + settings.text());
            TextTable table = new TextTable("FIGURE", "VALUE");
            stats.addTo(table);
            table.row("seconds to the first records", PerfThroughputStats.decimal(run.firstRecordSeconds()));
            table.row("records expected", PerfThroughputStats.grouped(run.expected()));
            table.row(
                    "offsets left out",
                    PerfThroughputStats.grouped(run.offsets().skipped()));
            table.row(
                    "offsets repeated",
                    PerfThroughputStats.grouped(run.offsets().repeated()));
            if (payloads != null) {
                table.row("values corrupt", PerfThroughputStats.grouped(payloads.corrupt()));
                table.row("values twice", PerfThroughputStats.grouped(payloads.duplicates()));
                table.row("values out of order", PerfThroughputStats.grouped(payloads.outOfOrder()));
                table.row("values missing", PerfThroughputStats.grouped(payloads.missing()));
            }
            out.print(table);
        }));
    }

    private static PerfJson.Content json(PerfPayloadVerifier audit) {
        return new PerfJson.Content(
                audit.corrupt(), audit.duplicates(), audit.outOfOrder(), audit.missing(), audit.runCount());
    }

    private void check(PerfConsumeRun run) {
        if (!run.isComplete()) {
            throw new CliFailure(
                    "REQUEST_TIMED_OUT",
                    "only " + run.records() + " of " + Amount.of(run.expected(), "record") + " came before "
                            + idleSeconds + " s passed without one");
        }
        if (!run.isClean()) {
            throw new CliFailure("CORRUPT_BATCH", "what was read from " + topic + " is not what was written");
        }
    }
}
