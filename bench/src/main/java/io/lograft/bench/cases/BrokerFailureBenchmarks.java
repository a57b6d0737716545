package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchTrial;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The benchmark cases in which a broker fails under a steady load. Each fails if a record is lost. */
public final class BrokerFailureBenchmarks {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private static final FixedRateLoad.Workload WORKLOAD =
            new FixedRateLoad.Workload(1_000, BenchPayload.SMALL, BenchClientAdapter.Batching.DEFAULT);
    private static final AtomicInteger SLOW_DISKS = new AtomicInteger();

    private interface Fault {
        void inject(BenchCluster brokers, int victim) throws Exception;
    }

    private BrokerFailureBenchmarks() {}

    public static BenchCase.Steps event(String name) {
        Fault fault = switch (name) {
            case "kill-leader", "kill-controller" -> BenchCluster::kill;
            case "stop-leader", "stop-controller" -> BenchCluster::stop;
            case "pause-leader" -> (brokers, victim) -> brokers.signal(victim, "STOP");
            case "rolling-restart" -> (brokers, victim) -> restartAll(brokers);
            default -> throw new IllegalArgumentException("there is no event " + name);
        };
        return trial -> {
            BenchCluster brokers = trial.brokers();
            String topic = trial.newTopic(ThroughputBenchmarks.PARTITIONS, Map.of());
            int victim = name.endsWith("controller")
                    ? brokers.topics().controller()
                    : nonControllerLeader(brokers, topic, 0);
            FixedRateLoad load = LatencyBenchmarks.start(trial, topic, WORKLOAD);
            FixedRateLoad.Latencies latencies = trial.watchCompilers(() -> measureWithoutLoss(load, () -> {
                fault.inject(brokers, victim);
                Thread.sleep(trial.options().time(2));
            }));
            trial.figure(BenchSample.LONGEST_WRITE, latencies.writeMaxMs());
            trial.figure(BenchSample.LONGEST, latencies.maxMs());
            trial.closeResources();
            if (name.equals("pause-leader")) {
                brokers.signal(victim, "CONT");
            }
            brokers.repair();
        };
    }

    static void restartAll(BenchCluster brokers) throws Exception {
        for (int id : brokers.ids()) {
            brokers.stop(id);
            brokers.repair();
        }
    }

    /** Warms the code that a flush mode runs with healthy disks, and while one of them is late. */
    static void warmUpDisks(BenchTrial trial, String flushMode) throws Exception {
        BenchCluster brokers = trial.brokers();
        String topic = trial.newTopic(ThroughputBenchmarks.PARTITIONS, brokers.flushModeSettings(flushMode));
        int victim = nonControllerLeader(brokers, topic, SLOW_DISKS.getAndIncrement());
        FixedRateLoad load = LatencyBenchmarks.start(trial, topic, WORKLOAD);
        measureWithoutLoss(
                load,
                () -> trial.meter(() -> {
                    long before = load.dueCount();
                    Thread.sleep(trial.options().time(3));
                    brokers.inject(victim, BenchCluster.DiskFault.STALLING);
                    Thread.sleep(trial.options().time(2));
                    return load.dueCount() - before;
                }));
        brokers.repair();
    }

    /** The window begins with the fault. It covers the time in which Lograft finds a sick disk, and some seconds more. */
    static void faultyDisk(BenchTrial trial, BenchCluster.DiskFault fault, String flushMode) throws Exception {
        BenchCluster brokers = trial.brokers();
        String topic = trial.newTopic(ThroughputBenchmarks.PARTITIONS, brokers.flushModeSettings(flushMode));
        int victim = nonControllerLeader(brokers, topic, SLOW_DISKS.getAndIncrement());
        FixedRateLoad load = LatencyBenchmarks.start(trial, topic, WORKLOAD);
        FixedRateLoad.Latencies first = trial.watchCompilers(() -> measureWithoutLoss(load, () -> {
            brokers.inject(victim, fault);
            Thread.sleep(trial.options().time(10));
        }));
        FixedRateLoad.Latencies later =
                measureWithoutLoss(load, () -> Thread.sleep(trial.options().time(2)));
        trial.figure(BenchSample.P50, first.p50Ms());
        trial.figure(BenchSample.P99, first.p99Ms());
        trial.figure("p99 after ten seconds, ms", later.p99Ms());
        brokers.repair();
    }

    /** Measures the latencies during a phase, and fails unless all its records arrive. */
    public static FixedRateLoad.Latencies measureWithoutLoss(FixedRateLoad load, FixedRateLoad.Phase phase)
            throws Exception {
        FixedRateLoad.Latencies latencies = load.measure(phase, READ_TIMEOUT);
        if (latencies.missing() > 0) {
            throw new IllegalStateException(
                    latencies.missing() + " records were not read within " + READ_TIMEOUT.toSeconds() + " s");
        }
        return latencies;
    }

    /** One of the brokers that lead a partition of the topic, and that are not the controller. */
    private static int nonControllerLeader(BenchCluster brokers, String topic, int turn) throws Exception {
        int controller = brokers.topics().controller();
        List<Integer> leaders = brokers.topics().partitions(topic).stream()
                .map(each -> each.leader().id())
                .filter(id -> id != controller)
                .distinct()
                .sorted()
                .toList();
        return leaders.get(turn % leaders.size());
    }
}
