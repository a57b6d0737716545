package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchTrial;
import java.time.Duration;
import java.util.Map;

/** The benchmark cases that measure latency at a fixed produce rate on a healthy cluster. */
public final class LatencyBenchmarks {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    private LatencyBenchmarks() {}

    static void atRate(BenchTrial trial, int rate) throws Exception {
        String topic = trial.newTopic(ThroughputBenchmarks.PARTITIONS, Map.of());
        steady(
                trial,
                start(
                        trial,
                        topic,
                        new FixedRateLoad.Workload(rate, BenchPayload.KIB, BenchClientAdapter.Batching.LARGE)),
                3);
    }

    public static void keyed(BenchTrial trial, int rate, int partitions, int seconds) throws Exception {
        String topic = trial.sharedTopic(partitions, Map.of(), name -> {});
        FixedRateLoad load = start(
                trial,
                topic,
                new FixedRateLoad.Workload(rate, BenchPayload.SMALL, BenchClientAdapter.Batching.DEFAULT));
        steady(trial, load, trial.options().number("WINDOW", seconds));
    }

    /** Restarts the brokers in turn, and measures their first minute of work, with the load of the lowest rate. */
    static void afterRestart(BenchTrial trial) throws Exception {
        BenchCluster brokers = trial.brokers();
        BrokerFailureBenchmarks.restartAll(brokers);
        String topic = trial.newTopic(ThroughputBenchmarks.PARTITIONS, Map.of());
        FixedRateLoad load = trial.closeAtEnd(new FixedRateLoad(
                trial.driver(),
                topic,
                new FixedRateLoad.Workload(5_000, BenchPayload.KIB, BenchClientAdapter.Batching.LARGE)));
        BenchProcessUsage before = BenchProcessUsage.of(brokers.pids());
        steady(trial, load, 60);
        long compilerMicros = BenchProcessUsage.of(brokers.pids()).since(before).compilerMicros();
        trial.figure("brokers' JIT compilers, µs a record", compilerMicros / (double) load.dueCount());
    }

    /** Returns when the clients have had time to connect to all brokers. */
    public static FixedRateLoad start(BenchTrial trial, String topic, FixedRateLoad.Workload workload)
            throws Exception {
        FixedRateLoad load = trial.closeAtEnd(new FixedRateLoad(trial.driver(), topic, workload));
        Thread.sleep(trial.options().time(1));
        return load;
    }

    private static void steady(BenchTrial trial, FixedRateLoad load, int seconds) throws Exception {
        FixedRateLoad.Latencies latencies = load.measure(
                () -> trial.meter(() -> {
                    long before = load.dueCount();
                    Thread.sleep(trial.options().time(seconds));
                    return load.dueCount() - before;
                }),
                READ_TIMEOUT);
        boolean isBehind = !latencies.hasKeptUp() || latencies.missing() > 0;
        // The rate is given, and the client's process also runs the simulated links.
        trial.omit(BenchSample.RATE, BenchSample.CLIENT_CPU);
        if (isBehind) {
            // The CPU time would be divided by records that the brokers never got.
            trial.omit(BenchSample.BROKER_CPU);
        }
        trial.figure(BenchSample.P50, latencies.p50Ms());
        trial.figure(BenchSample.P99, latencies.p99Ms());
        trial.figure(BenchSample.BEHIND, isBehind ? 1 : 0);
    }
}
