package io.lograft.bench.wide;

import static io.lograft.bench.wide.WideRow.SECONDS;
import static io.lograft.bench.wide.WideRow.both;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.cases.BrokerFailureBenchmarks;
import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.cluster.BenchWait;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchOptions;
import io.lograft.bench.run.BenchTrial;
import io.lograft.client.Lograft;
import io.lograft.client.TopicDescription;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The rows in which brokers start, stop or are killed. */
final class RecoveryRows {
    private static final BenchClusterSpec HEALING = new BenchClusterSpec(
            4,
            BenchClusterSpec.Hardware.LOCAL,
            BenchClusterSpec.Security.PLAINTEXT,
            Map.of("balance.dead.after.ms", "5000", "balance.disk.max.percent", "100"));

    private RecoveryRows() {}

    static List<WideRow> all(BenchOptions options) {
        int partitions = options.number("PARTITIONS", 10_000);
        return Stream.of(
                        both("a killed broker with 5,000 partitions is in sync again", SECONDS, RecoveryRows::rejoin),
                        event("the controller is killed", "kill-controller"),
                        event("a leader is paused", "pause-leader"),
                        event("a leader is stopped", "stop-leader"),
                        event("the controller is stopped", "stop-controller"),
                        event("all brokers restart in turn", "rolling-restart"),
                        both("an empty broker starts and acknowledges a record", SECONDS, RecoveryRows::start)
                                .on(BenchClusterSpec.ONE),
                        both(
                                        "a broker with 2 GB in 1,000 partitions serves after a kill",
                                        SECONDS,
                                        RecoveryRows::restartWithRecords)
                                .on(BenchClusterSpec.ONE),
                        both(
                                        String.format(
                                                Locale.ROOT,
                                                "a broker with %,d partitions serves after a kill",
                                                partitions),
                                        SECONDS,
                                        trial -> restartWithPartitions(trial, options.scaled(partitions)))
                                .on(BenchClusterSpec.ONE),
                        own(
                                        "three brokers copy the 600 MB of a dead one, during 5,000 writes/s",
                                        SECONDS,
                                        RecoveryRows::heal)
                                .on(HEALING))
                .map(WideRow::lengthy)
                .toList();
    }

    /** Each round first warms the brokers with five seconds of writes and reads. */
    private static WideRow event(String words, String event) {
        BenchCase.Steps steps = trial -> {
            LatencyRows.start(trial, RowFixtures.topic(trial), 5_000);
            Thread.sleep(trial.options().time(5));
            trial.closeResources();
            BrokerFailureBenchmarks.event(event).run(trial);
        };
        return both(words, BenchSample.LONGEST, steps).on(BenchClusterSpec.THREE);
    }

    /** The time begins with the broker's new start, after it has left all ISRs. */
    private static void rejoin(BenchTrial trial) throws Exception {
        RowFixtures.manyTopics(trial);
        BenchCluster brokers = trial.brokers();
        int victim = brokers.topics().controller() % 3 + 1;
        brokers.kill(victim);
        BenchWait.await(
                "the broker has left all ISRs",
                () -> brokers.topics()
                        .allPartitions()
                        .allMatch(each -> each.isr().size() < 3));
        RowLoads.awaitQuiet(trial);
        time(trial, brokers::repair);
        RowLoads.awaitQuiet(trial);
    }

    private static void start(BenchTrial trial) throws Exception {
        trial.discardBrokers();
        RowClients.producer(trial, Map.of())
                .send(RowClients.anyRecord(trial.newTopic(1, Map.of())))
                .get();
        trial.figure(SECONDS, trial.brokers().age().toMillis() / 1e3);
    }

    /** The broker is killed while 5,000 records a second are written. */
    private static void restartWithRecords(BenchTrial trial) throws Exception {
        int count = trial.options().scaled(2_000_000);
        String topic = trial.sharedTopic(
                trial.options().scaled(1_000),
                Map.of("segment.bytes", "1048576"),
                name -> MaxThroughputLoad.fill(trial.driver(), name, BenchPayload.KIB, count));
        LatencyRows.start(trial, topic, 5_000);
        Thread.sleep(trial.options().time(4));
        long acknowledged = trial.brokers().topics().recordCount(topic);
        trial.brokers().kill(1);
        time(trial, trial.brokers()::repair);
        RowLoads.check(trial.brokers().topics().recordCount(topic) >= acknowledged, "records are missing");
    }

    /** Each topic has 1,000 partitions, because Kafka's controller accepts at most 10,000 records at once. */
    private static void restartWithPartitions(BenchTrial trial, int partitions) throws Exception {
        BenchCluster brokers = trial.brokers();
        for (int created = 0; created < partitions; created += 1_000) {
            String topic = "partitions-" + created;
            if (brokers.claimFixture(topic)) {
                int count = Math.min(1_000, partitions - created);
                brokers.topics().create(topic, count, Map.of());
                brokers.topics().keep(List.of(topic));
                RowFixtures.writeToEach(trial, List.of(topic), count);
            }
        }
        brokers.kill(1);
        time(trial, brokers::repair);
    }

    /** The time begins with the first move, because what comes before it is a failover. */
    private static void heal(BenchTrial trial) throws Exception {
        BenchCluster brokers = trial.brokers();
        int victim = brokers.ids().getLast();
        // Each broker has three of four partitions.
        MaxThroughputLoad.fill(
                trial.driver(),
                trial.newTopic(12, Map.of()),
                BenchPayload.KIB,
                trial.options().scaled(800_000));
        trial.workbench().evictSegments(brokers.directory());
        FixedRateLoad load = LatencyRows.start(trial, trial.newTopic(12, Map.of()), 5_000);
        Lograft cluster = RowClients.sdk(trial);
        List<String> topics = List.copyOf(brokers.topics().names());
        Supplier<Stream<TopicDescription.Partition>> partitions =
                () -> cluster.admin().describeTopics(topics).stream().flatMap(each -> each.partitions().stream());
        LongSupplier unmoved = () -> partitions
                .get()
                .filter(each ->
                        each.replicas().contains(victim) && each.reassignment().isEmpty())
                .count();
        long held = unmoved.getAsLong();
        brokers.kill(victim);
        BenchWait.await("a move begins", () -> unmoved.getAsLong() < held);
        BrokerFailureBenchmarks.measureWithoutLoss(
                load,
                () -> time(
                        trial,
                        () -> BenchWait.await(
                                "every partition is whole",
                                () -> partitions
                                        .get()
                                        .allMatch(each -> !each.replicas().contains(victim)
                                                && each.isr().size() == 3))));
        trial.discardBrokers();
    }

    /** Notes only the time, because the CPU time of a broker that starts or ends in the phase is not known. */
    private static void time(BenchTrial trial, FixedRateLoad.Phase phase) throws Exception {
        long startNs = System.nanoTime();
        phase.run();
        trial.figure(SECONDS, (System.nanoTime() - startNs) / 1e9);
    }
}
