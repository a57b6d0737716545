package io.lograft.bench.cases;

import io.lograft.bench.cases.ThroughputBenchmarks.Round;
import io.lograft.bench.cluster.BenchCluster.DiskFault;
import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchOptions;
import io.lograft.bench.run.BenchmarkedSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Lists the benchmark cases by subject, except the rows of the wide table. {@code make bench-SUBJECT} runs those of one subject, and {@code make bench}
 * the default ones.
 */
public record BenchCaseCatalog(BenchOptions options) {
    public static final String DEFAULT = "default";
    public static final String PRODUCTION = "production";
    public static final String AIMS = "aims";

    /** The records a second at which the README compares latency. */
    private static final int HEADLINE_RATE = 25_000;

    private static final BenchClusterSpec THREE = BenchClusterSpec.THREE;
    private static final BenchClusterSpec CLOUD = BenchClusterSpec.CLOUD;
    private static final BenchClusterSpec TLS = BenchClusterSpec.TLS;

    public List<BenchCase> of(String subject) {
        Map<String, Supplier<List<BenchCase>>> subjects = new TreeMap<>();
        subjects.put(DEFAULT, this::defaults);
        subjects.put(PRODUCTION, this::production);
        subjects.put(AIMS, this::aims);
        subjects.put(
                "endurance",
                () -> List.of(
                        sdk("endurance, each minute", ThroughputBenchmarks.RETAINING, ThroughputBenchmarks::endure)
                                .withRounds(options.number("MINUTES", 30))));
        if (!subjects.containsKey(subject)) {
            throw new IllegalArgumentException("there is no subject " + subject + "; there are wide, clients, keyed, "
                    + String.join(", ", subjects.keySet()));
        }
        return subjects.get(subject).get();
    }

    /** Returns the default cases. A killed broker comes back cold, so that case is the last on its cluster. */
    private List<BenchCase> defaults() {
        List<BenchCase> cases = new ArrayList<>(bulk());
        cases.add(keyed("keyed", THREE, 1_000, 100));
        cases.addAll(rates());
        cases.add(event("kill-leader"));
        cases.add(keyed("cloud", CLOUD, 1_000, 100));
        cases.add(faultyDisk(DiskFault.SLOW, "quorum"));
        return cases;
    }

    /** Returns the cases that are closer to a production cluster. Restarted brokers are cold, so that case is late. */
    private List<BenchCase> production() {
        List<BenchCase> cases = new ArrayList<>(List.of(
                tail("", THREE),
                memory(),
                kafkaClient("first minute after a restart", THREE, LatencyBenchmarks::afterRestart)
                        .warmedBy(tail("", THREE).load())
                        .unsteady(),
                tail("TLS, ", TLS),
                BenchCase.of(
                        "TLS, write 1 KiB",
                        TLS,
                        trial -> ThroughputBenchmarks.write(trial, BenchPayload.KIB, "none", Round.SHORT)),
                BenchCase.of("TLS, read 1 KiB, one group", TLS, trial -> ThroughputBenchmarks.read(trial, 1)),
                keyed("TLS, keyed", TLS, 1_000, 100),
                faultyDisk(DiskFault.SLOW, "commit"),
                faultyDisk(DiskFault.STALLING, "commit")));
        for (String mode : otherFlushModes()) {
            cases.add(faultyDisk(DiskFault.STALLING, mode));
            // The default run has the slow disk with quorum.
            if (!mode.equals("quorum")) {
                cases.add(faultyDisk(DiskFault.SLOW, mode));
            }
        }
        return cases;
    }

    /** Returns the cases of {@code BenchAim}. Those that take long run only with Kafka's client. */
    private List<BenchCase> aims() {
        return List.of(
                writeKeyed(),
                sustainedKeyed(),
                withKafkaClient(writeLargeBatches()),
                write("1 KiB, lz4", BenchPayload.KIB, "lz4"),
                write("1 KiB, zstd", BenchPayload.KIB, "zstd"),
                withKafkaClient(atRate(HEADLINE_RATE)),
                keyed("keyed", THREE, 1_000, 100),
                readByOneGroup(),
                memory(),
                withKafkaClient(tail("TLS, ", TLS)),
                withKafkaClient(faultyDisk(DiskFault.SLOW, otherFlushModes().getFirst())));
    }

    private List<String> otherFlushModes() {
        return options.words("MODES", "quorum");
    }

    private static BenchCase tail(String prefix, BenchClusterSpec shape) {
        return BenchCase.of(prefix + "one writer and three groups", shape, ThroughputBenchmarks::writeAndReadTail);
    }

    /** A JVM that has run for a while is larger, by its compiled code and by the part of its heap that it has used. */
    private static BenchCase memory() {
        return kafkaClient("memory after bulk traffic", THREE, ThroughputBenchmarks::memoryAfterBulk)
                .warmedBy(tail("", THREE).load());
    }

    private static BenchCase faultyDisk(DiskFault fault, String flushMode) {
        String name =
                fault.name().toLowerCase(Locale.ROOT) + " disk" + (flushMode.equals("commit") ? "" : ", " + flushMode);
        return BenchCase.of(name, CLOUD, trial -> BrokerFailureBenchmarks.faultyDisk(trial, fault, flushMode))
                .warmedBy(new BenchCase.Load(
                        "a late disk, " + flushMode, trial -> BrokerFailureBenchmarks.warmUpDisks(trial, flushMode)))
                .unsteady();
    }

    private static BenchCase readByOneGroup() {
        return BenchCase.of("read 1 KiB, one group", THREE, trial -> ThroughputBenchmarks.read(trial, 1))
                .withRounds(5);
    }

    private static List<BenchCase> bulk() {
        BenchCase plain = writeLargeBatches();
        return List.of(
                writeKeyed().withKafkaFsync(),
                sustainedKeyed(),
                kafkaClient(
                        "write keyed, neither fsyncs",
                        THREE,
                        trial -> ThroughputBenchmarks.writeKeyed(
                                trial, trial.brokers().flushModeSettings("os"), Round.SHORT)),
                plain.withKafkaFsync(),
                sustainedLargeBatches(),
                write("200 B", BenchPayload.SMALL, "none").withKafkaFsync().warmedBy(plain.load()),
                write("1 KiB, lz4", BenchPayload.KIB, "lz4").withKafkaFsync(),
                write("1 KiB, zstd", BenchPayload.KIB, "zstd").withKafkaFsync(),
                readByOneGroup(),
                BenchCase.of("read 1 KiB, five groups", THREE, trial -> ThroughputBenchmarks.read(trial, 5))
                        .warmedBy(readByOneGroup().load()));
    }

    private static BenchCase writeKeyed() {
        return kafkaClient("write keyed", THREE, trial -> ThroughputBenchmarks.writeKeyed(trial, Map.of(), Round.SHORT))
                .withRounds(5);
    }

    private static BenchCase writeLargeBatches() {
        return write("1 KiB", BenchPayload.KIB, "none").withRounds(5);
    }

    private static BenchCase write(String name, BenchPayload payload, String codec) {
        return BenchCase.of(
                "write " + name, THREE, trial -> ThroughputBenchmarks.write(trial, payload, codec, Round.SHORT));
    }

    private static BenchCase sustainedKeyed() {
        return kafkaClient(
                        "write keyed for 25 s",
                        THREE,
                        trial -> ThroughputBenchmarks.writeKeyed(trial, Map.of(), Round.SUSTAINED))
                .warmedBy(writeKeyed().load());
    }

    private static BenchCase sustainedLargeBatches() {
        return kafkaClient(
                        "write 1 KiB for 25 s",
                        THREE,
                        trial -> ThroughputBenchmarks.write(trial, BenchPayload.KIB, "none", Round.SUSTAINED))
                .warmedBy(writeLargeBatches().load());
    }

    /** Returns cases at rising rates. Each system runs those up to the README's rate, and the others until it cannot keep up. */
    private List<BenchCase> rates() {
        List<BenchCase> steps = new ArrayList<>();
        for (int rate : options.numbers("RATES", "5000 25000 50000 75000 100000 150000 200000 300000")) {
            BenchCase step = atRate(rate).warmedBy(atRate(HEADLINE_RATE).load());
            steps.add(
                    rate == HEADLINE_RATE
                            ? step.withKafkaFsync().withRounds(5)
                            : step.following(steps.stream().map(BenchCase::name).toList()));
        }
        return steps;
    }

    private static BenchCase atRate(int rate) {
        return BenchCase.of(
                String.format(Locale.ROOT, "rate %,d/s", rate), THREE, trial -> LatencyBenchmarks.atRate(trial, rate));
    }

    private static BenchCase keyed(String prefix, BenchClusterSpec shape, int rate, int partitions) {
        String name = String.format(Locale.ROOT, "%s %,d/s, %,d partitions", prefix, rate, partitions);
        return BenchCase.of(name, shape, trial -> LatencyBenchmarks.keyed(trial, rate, partitions, 6));
    }

    private static BenchCase event(String name) {
        return BenchCase.of(name, THREE, BrokerFailureBenchmarks.event(name))
                .warmedBy(atRate(HEADLINE_RATE).load())
                .unsteady();
    }

    private static BenchCase sdk(String name, BenchClusterSpec shape, BenchCase.Steps steps) {
        return BenchCase.of(name, shape, steps).only(BenchmarkedSystem.SDK);
    }

    private static BenchCase kafkaClient(String name, BenchClusterSpec shape, BenchCase.Steps steps) {
        return withKafkaClient(BenchCase.of(name, shape, steps));
    }

    private static BenchCase withKafkaClient(BenchCase any) {
        return any.only(BenchmarkedSystem.KAFKA, BenchmarkedSystem.KAFKA_FSYNC, BenchmarkedSystem.KAFKA_CLIENT);
    }
}
