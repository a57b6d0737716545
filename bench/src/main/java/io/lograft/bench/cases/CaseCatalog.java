package io.lograft.bench.cases;

import io.lograft.bench.cluster.BrokerSetup;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchOptions;
import io.lograft.bench.run.Contender;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lists all benchmark cases by subject. {@code make bench-SUBJECT} runs those of one subject, and {@code make bench}
 * the default ones.
 */
public record CaseCatalog(BenchOptions options) {
    public static final String DEFAULT = "default";

    private static final BrokerSetup ONE = BrokerSetup.ONE;
    private static final BrokerSetup THREE = BrokerSetup.THREE;
    private static final BrokerSetup CLOUD = BrokerSetup.CLOUD;

    public List<BenchCase> of(String subject) {
        Map<String, Supplier<List<BenchCase>>> subjects = new TreeMap<>();
        subjects.put(DEFAULT, this::defaults);
        subjects.put(
                "kafka",
                () -> bulk().stream()
                        .map(each -> each.only(Contender.KAFKA, Contender.KAFKA_CLIENT))
                        .toList());
        subjects.put("keyed", this::keyed);
        subjects.put(
                "failover",
                () -> options.words("EVENTS", FaultSteps.EVENTS).stream()
                        .map(CaseCatalog::event)
                        .toList());
        subjects.put(
                "healing",
                () -> List.of(
                        sdk("healing", FaultSteps.HEALING, FaultSteps::heal).withoutWarmUp()));
        subjects.put(
                "counts",
                () -> each(
                        "PARTITIONS",
                        "6 100",
                        count -> sdk(
                                "counts, " + count + " partitions",
                                THREE,
                                trial -> LatencySteps.counts(trial, count))));
        subjects.put(
                "overload",
                () -> each(
                        "CONNECTIONS",
                        "6 60 300",
                        count -> sdk(
                                        "overload, " + count + " connections",
                                        THREE,
                                        trial -> BulkSteps.overload(trial, count))
                                .withoutWarmUp()));
        subjects.put(
                "endurance",
                () -> List.of(sdk("endurance, each minute", BulkSteps.RETAINING, BulkSteps::endure)
                        .withRounds(options.number("MINUTES", 30))));
        subjects.put(
                "start",
                () -> List.of(sdk("start", THREE, LifecycleSteps::start)
                        .withoutWarmUp()
                        .withRounds(5)));
        subjects.put(
                "restart",
                () -> List.of(sdk("restart", ONE, LifecycleSteps::restart)
                        .withoutWarmUp()
                        .withRounds(5)));
        subjects.put("many", () -> each("BROKERS", "1 3", CaseCatalog::many));
        subjects.put(
                "join",
                () -> List.of(
                        BenchCase.of("a new group", THREE, FeatureSteps::join).withRounds(10)));
        subjects.put("queues", () -> List.of(BenchCase.of("queue", THREE, FeatureSteps::queue)));
        subjects.put(
                "transactions",
                () -> each(
                        "PARTITIONS",
                        "1 10",
                        count -> kafkaClient(
                                "transactions, " + count + " partitions",
                                THREE,
                                trial -> FeatureSteps.transactions(trial, count))));
        subjects.put(
                "mirror", () -> List.of(sdk("mirror", ONE, FeatureSteps::mirror).withoutWarmUp()));
        subjects.put(
                "tiering",
                () -> List.of(sdk("tiering", ONE, TieringSteps::compare).withoutWarmUp()));
        subjects.put(
                "tables",
                () -> List.of(sdk("backfill of a table", ONE, TableSteps::backfill)
                        .withoutWarmUp()
                        .withRounds(1)));
        subjects.put("validation", CaseCatalog::validation);
        subjects.put(
                "console",
                () -> List.of(sdk("console", THREE, ProgramSteps::console)
                        .withoutWarmUp()
                        .withRounds(1)));
        subjects.put(
                "clients",
                () -> List.of(
                        sdk("Python and Node.js", ONE, ProgramSteps::clients).withoutWarmUp()));
        subjects.put(
                "compact",
                () -> List.of(BenchCase.of("compaction", ONE, ProgramSteps::compact)
                        .only(Contender.SDK)
                        .withoutWarmUp()));
        subjects.put(
                "profile",
                () -> List.of(sdk("profile", THREE, ProgramSteps::profile)
                        .withoutWarmUp()
                        .withRounds(1)));
        if (!subjects.containsKey(subject)) {
            throw new IllegalArgumentException(
                    "there is no subject " + subject + "; there are " + String.join(", ", subjects.keySet()));
        }
        return subjects.get(subject).get();
    }

    /**
     * Returns the default cases. Their time budgets add up to 24 minutes, plus one to start the clusters. A killed
     * broker comes back cold, so that case is the last on its cluster.
     */
    private List<BenchCase> defaults() {
        List<BenchCase> cases = new ArrayList<>(bulk());
        cases.add(keyed("keyed", THREE, 1_000, 100).within(150));
        cases.addAll(rates());
        cases.add(event("kill-leader").within(120));
        // The cloud setup starts new brokers, so most of this budget is JIT warm-up.
        cases.add(keyed("cloud", CLOUD, 1_000, 100).within(290));
        cases.add(BenchCase.of("slow disk", CLOUD, FaultSteps::slowDisk)
                .warmedIfCold(FaultSteps::warmUp)
                .within(160));
        return cases;
    }

    private static List<BenchCase> bulk() {
        return List.of(
                write("1 KiB", BenchPayload.KIB, "none").withRounds(5).within(130),
                write("200 B", BenchPayload.SMALL, "none").within(45),
                write("1 KiB, lz4", BenchPayload.KIB, "lz4").within(55),
                write("1 KiB, zstd", BenchPayload.KIB, "zstd").within(50),
                BenchCase.of("read 1 KiB, one group", THREE, trial -> BulkSteps.read(trial, 1))
                        .withRounds(5)
                        .within(85),
                BenchCase.of("read 1 KiB, five groups", THREE, trial -> BulkSteps.read(trial, 5))
                        .within(60));
    }

    private static BenchCase write(String name, BenchPayload payload, String codec) {
        return BenchCase.of("write " + name, THREE, trial -> BulkSteps.write(trial, payload, codec));
    }

    /**
     * Returns cases at rising rates, which each system runs until it cannot keep up. Later ones have small time
     * budgets, because few systems get that far.
     */
    private List<BenchCase> rates() {
        List<BenchCase> steps = new ArrayList<>();
        for (int rate : options.numbers("RATES", "5000 25000 50000 75000 100000 150000 200000 300000")) {
            BenchCase step = BenchCase.of(
                    String.format(Locale.ROOT, "rate %,d/s", rate), THREE, trial -> LatencySteps.atRate(trial, rate));
            steps.add(
                    steps.isEmpty()
                            ? step.within(65)
                            : step.following(steps.stream().map(BenchCase::name).toList())
                                    .warmedIfCold()
                                    .within(steps.size() < 5 ? 50 : 18));
        }
        return steps;
    }

    private List<BenchCase> keyed() {
        int rate = options.number("RATE", 5_000);
        return options.words("DISKS", "local cloud").stream()
                .flatMap(disk -> each("PARTITIONS", "1 100 1000", count -> switch (disk) {
                            case "local" -> keyed("keyed", THREE, rate, count);
                            case "cloud" -> keyed("cloud", CLOUD, rate, count);
                            default ->
                                throw new IllegalArgumentException("DISKS may have local and cloud, not " + disk);
                        })
                        .stream())
                .toList();
    }

    private static BenchCase keyed(String prefix, BrokerSetup shape, int rate, int partitions) {
        String name = String.format(Locale.ROOT, "%s %,d/s, %,d partitions", prefix, rate, partitions);
        return BenchCase.of(name, shape, trial -> LatencySteps.keyed(trial, rate, partitions));
    }

    private static BenchCase event(String name) {
        return BenchCase.of(name, THREE, FaultSteps.event(name)).warmedIfCold(FaultSteps::warmUp);
    }

    private static BenchCase many(int brokers) {
        BrokerSetup shape = new BrokerSetup(brokers, BrokerSetup.Hardware.LOCAL, Map.of());
        return kafkaClient("many partitions, " + brokers + " brokers", shape, LifecycleSteps::many)
                .withoutWarmUp()
                .withRounds(1);
    }

    private static List<BenchCase> validation() {
        Stream<BenchCase> avro = Stream.of("none", "id", "payload")
                .map(mode -> sdk("Avro, " + mode, ONE, trial -> ValidationSteps.avro(trial, mode)));
        Stream<BenchCase> protobuf = Stream.of(8, 1_000)
                .map(topics -> sdk(
                                "Protobuf, " + topics + " topics",
                                ONE,
                                trial -> ValidationSteps.protobuf(trial, topics))
                        .withoutWarmUp()
                        .withRounds(1));
        return Stream.concat(avro, protobuf).toList();
    }

    private List<BenchCase> each(String variable, String otherwise, Function<Integer, BenchCase> caseOf) {
        return options.numbers(variable, otherwise).stream().map(caseOf).toList();
    }

    private static BenchCase sdk(String name, BrokerSetup shape, BenchCase.Steps steps) {
        return BenchCase.of(name, shape, steps).only(Contender.SDK);
    }

    private static BenchCase kafkaClient(String name, BrokerSetup shape, BenchCase.Steps steps) {
        return BenchCase.of(name, shape, steps).only(Contender.KAFKA, Contender.KAFKA_CLIENT);
    }
}
