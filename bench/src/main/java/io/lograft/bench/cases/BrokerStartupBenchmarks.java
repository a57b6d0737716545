package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.run.BenchOptions;
import io.lograft.bench.run.BenchTrial;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The benchmark cases that time broker starts and restarts, and measure idle resource use. */
final class BrokerStartupBenchmarks {
    private BrokerStartupBenchmarks() {}

    static void start(BenchTrial trial) throws Exception {
        trial.discardBrokers();
        trial.time("until the first acknowledged record", () -> {
            trial.time("until three new brokers serve", trial::brokers);
            MaxThroughputLoad.fill(
                    trial.driver(), trial.newTopic(ThroughputBenchmarks.PARTITIONS, Map.of()), BenchPayload.SMALL, 1);
        });
        trial.time("lograft topic list", () -> trial.lograft().commandLine("topic", "list"));
        idle(trial);
        trial.discardBrokers();
    }

    /** Restarts a broker with much data: after a clean shutdown, and after a kill under load. */
    static void restart(BenchTrial trial) throws Exception {
        BenchOptions options = trial.options();
        int records = options.scaled(options.number("GIGABYTES", 5) * 1_000_000L);
        String topic = trial.sharedTopic(
                options.scaled(options.number("PARTITIONS", 1_000)),
                Map.of("segment.bytes", "1048576"),
                name -> MaxThroughputLoad.fill(trial.driver(), name, BenchPayload.KIB, records));
        trial.closeResources();
        BenchCluster brokers = trial.brokers();
        brokers.stop(1);
        trial.time("all leaders answer after a clean shutdown", brokers::repair);
        LatencyBenchmarks.start(
                trial,
                topic,
                new FixedRateLoad.Workload(
                        options.number("RATE", 5_000), BenchPayload.KIB, BenchClientAdapter.Batching.DEFAULT));
        Thread.sleep(options.time(options.number("LOAD_S", 15)));
        brokers.kill(1);
        trial.time("all leaders answer after kill -9", brokers::repair);
    }

    /**
     * Measures a cluster with many partitions. They are in ten topics, because Kafka's controller accepts at most
     * 10,000 records at once.
     */
    static void many(BenchTrial trial) throws Exception {
        BenchCluster brokers = trial.brokers();
        int partitions = trial.options().scaled(trial.options().number("PARTITIONS", 10_000));
        trial.time("created and in sync", () -> {
            for (int topic = 0; topic < 10; topic++) {
                trial.newTopic(Math.ceilDiv(partitions, 10), Map.of());
            }
            brokers.topics().awaitInSync();
        });
        idle(trial);
        trial.figure("open files of a broker", (double)
                BenchProcessUsage.openFiles(brokers.pids().getFirst()));
        brokers.ids().forEach(brokers::kill);
        trial.time("in sync after kill -9 of all", brokers::repair);
        trial.discardBrokers();
    }

    private static void idle(BenchTrial trial) throws Exception {
        List<Long> pids = trial.brokers().pids();
        Duration rest = trial.options().time(trial.options().number("IDLE_S", 30));
        BenchProcessUsage before = BenchProcessUsage.of(pids);
        Thread.sleep(rest);
        trial.figure(
                "CPU of an idle broker, % of a core",
                BenchProcessUsage.of(pids).since(before).workMicros() / 10.0 / rest.toMillis() / pids.size());
        trial.figure("memory of an idle broker, MiB", BenchProcessUsage.memoryMib(pids, "VmRSS"));
    }
}
