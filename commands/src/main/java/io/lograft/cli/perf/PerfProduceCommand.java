package io.lograft.cli.perf;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ProgressPrinter;
import io.lograft.cli.TextTable;
import io.lograft.cli.load.LoadTestAckStats;
import io.lograft.client.Acks;
import io.lograft.client.Lograft;
import io.lograft.client.ProducerOptions;
import io.lograft.model.Amount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code perf produce}: measures producer throughput and latency, at full speed or at a target rate. */
@Command(
        name = "produce",
        description = {
            "Write records of one size, or the lines of a file, and measure it.",
            "With --rate, latency counts from the moment at which a record was due. Otherwise it"
                    + " counts from the call that sends it."
        },
        footer = {"", "Example:", "  lograft perf produce load --create --records 1000000 --size 200"})
final class PerfProduceCommand implements Callable<Integer> {
    private static final long RECORDS_DEFAULT = 1_000_000;
    private static final int TRANSACTION_MS_DEFAULT = 3_000;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "TOPIC", description = "Topic to write to.")
    private String topic;

    @Option(
            names = "--records",
            paramLabel = "N",
            description = "Records to write. Default: 1,000,000, or all lines of --file.")
    private Long records;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            defaultValue = "200",
            description = "Size of a value. Default: 200.")
    private int sizeBytes;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Write the lines of this file, repeatedly if --records needs more.")
    private Path file;

    @Option(names = "--rate", paramLabel = "R", description = "Records per second. Default: as fast as possible.")
    private double rate;

    @Option(
            names = "--warm-up-records",
            paramLabel = "N",
            description = "Write this many extra records first; they are not measured. Default: 0.")
    private long warmUpRecords;

    @Option(names = "--keyed", description = "Give the records 65,536 keys in turn. Default: no keys.")
    private boolean isKeyed;

    @Option(names = "--named", description = "Write as a named producer, which gives each record a sequence.")
    private boolean isNamed;

    @Option(names = "--transactional-id", paramLabel = "ID", description = "Write in transactions, with this id.")
    private String transactionalId;

    @Option(
            names = "--transaction-ms",
            paramLabel = "MS",
            description = "With --transactional-id, commit after this time. Default: 3000.")
    private Integer transactionMs;

    @Mixin
    private PerfProducerOptions writeOptions;

    @Mixin
    private PerfCpuSamplingOptions cpuOptions;

    @Override
    public Integer call() throws IOException {
        check();
        CliContext context = CliContext.of(spec);
        try (Lograft cluster = context.connectWithSdkTimeouts()) {
            TopicDurabilitySettings settings = writeOptions.prepare(cluster.admin(), topic);
            BrokerCpuSampler brokerCpu = cpuOptions.open(cluster.admin());
            ProducerOptions options = writeOptions.producer(spec);
            try (PerfProducerAdapter sink = sink(cluster, options);
                    PerfValueSource source = source()) {
                LoadTestAckStats warmUp = warmUp(sink, source, context);
                if (warmUp.failedCount() > 0) {
                    return fail(warmUp);
                }
                PerfProduceRun run = new PerfProduceRun(sink, topic, source, isKeyed);
                PerfThroughputStats stats = measure(run, brokerCpu, context);
                print(context, settings, run.tally(), stats);
                return run.tally().acks().failedCount() == 0
                        ? 0
                        : fail(run.tally().acks());
            }
        }
    }

    private void check() {
        if (file == null && sizeBytes < PerfPayload.SIZE_BYTES_MIN) {
            throw new ParameterException(
                    spec.commandLine(), "--size must be at least " + PerfPayload.SIZE_BYTES_MIN + ", not " + sizeBytes);
        }
        if (file != null && (!Files.isReadable(file) || Files.isDirectory(file))) {
            String why = Files.isDirectory(file)
                    ? "is a directory"
                    : Files.notExists(file) ? "does not exist" : "may not be read";
            throw new ParameterException(spec.commandLine(), "--file " + file + " " + why);
        }
        if ((records != null && records <= 0) || rate < 0) {
            throw new ParameterException(spec.commandLine(), "--records and --rate must be positive");
        }
        if (warmUpRecords < 0) {
            throw new ParameterException(spec.commandLine(), "--warm-up-records must not be negative");
        }
        if (isNamed && writeOptions.acks() != Acks.ALL) {
            throw new ParameterException(spec.commandLine(), "--named needs --acks all");
        }
        if (transactionalId != null && (isNamed || writeOptions.acks() != Acks.ALL)) {
            throw new ParameterException(spec.commandLine(), "--transactional-id needs --acks all, and no --named");
        }
        if (transactionMs != null && (transactionalId == null || transactionMs <= 0)) {
            throw new ParameterException(
                    spec.commandLine(), "--transaction-ms must be positive, and needs --transactional-id");
        }
    }

    private PerfProducerAdapter sink(Lograft cluster, ProducerOptions options) {
        if (transactionalId != null) {
            Duration length = Duration.ofMillis(transactionMs == null ? TRANSACTION_MS_DEFAULT : transactionMs);
            return new TransactionalPerfProducer(cluster, transactionalId, length, options);
        }
        return isNamed ? PerfProducerAdapter.named(cluster, options) : PerfProducerAdapter.plain(cluster, options);
    }

    private PerfValueSource source() throws IOException {
        return file == null
                ? new PerfValueSource.FixedSize(ThreadLocalRandom.current().nextInt(), sizeBytes)
                : new PerfValueSource.FileLines(file, records != null);
    }

    private LoadTestAckStats warmUp(PerfProducerAdapter sink, PerfValueSource source, CliContext context)
            throws IOException {
        PerfProduceRun run = new PerfProduceRun(sink, topic, source, isKeyed);
        if (warmUpRecords > 0) {
            try (ProgressPrinter progress = ProgressPrinter.ofRecords("warm-up", warmUpRecords, context.err())) {
                run.run(warmUpRecords, rate, progress);
            }
        }
        return run.tally().acks();
    }

    private PerfThroughputStats measure(PerfProduceRun run, BrokerCpuSampler brokerCpu, CliContext context)
            throws IOException {
        long recordsMax = records != null ? records : file == null ? RECORDS_DEFAULT : Long.MAX_VALUE;
        OptionalDouble brokersBefore = brokerCpu.seconds();
        double clientBefore = BrokerCpuSampler.ofThisProcess();
        double seconds;
        try (ProgressPrinter progress = ProgressPrinter.ofRecords(
                "perf produce", recordsMax == Long.MAX_VALUE ? -1 : recordsMax, context.err())) {
            seconds = run.run(recordsMax, rate, progress);
        }
        double clientCpu = BrokerCpuSampler.ofThisProcess() - clientBefore;
        return new PerfThroughputStats(
                run.tally().acks().acknowledgedCount(),
                run.bytes(),
                seconds,
                clientCpu,
                BrokerCpuSampler.difference(brokersBefore, brokerCpu.seconds()));
    }

    private void print(
            CliContext context, TopicDurabilitySettings settings, PerfProduceStats tally, PerfThroughputStats stats) {
        PerfJson.Produced document = new PerfJson.Produced(
                "produce",
                topic,
                file == null ? Optional.of(sizeBytes) : Optional.empty(),
                rate == 0 ? Optional.empty() : Optional.of(rate),
                stats.json(),
                tally.json(),
                writeOptions.json(settings, spec));
        context.print(CliCommandResult.of(document, out -> {
            out.println("Topic " + topic + ": " + writeOptions.text(settings) + ", "
                    + (rate == 0 ? "flat out" : PerfThroughputStats.decimal(rate) + " records/s wanted"));
            TextTable table = new TextTable("FIGURE", "VALUE");
            stats.addTo(table);
            tally.addTo(table);
            out.print(table);
        }));
    }

    private static int fail(LoadTestAckStats tally) {
        String reason = tally.firstFailure().reason();
        throw new CliFailure(
                tally.firstFailure().code().name(),
                Amount.past(tally.failedCount(), "record") + " not acknowledged; the first: " + reason);
    }
}
