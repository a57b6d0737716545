package io.lograft.bench.run;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.cluster.KafkaBenchCluster;
import io.lograft.bench.cluster.LograftBenchCluster;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Holds the benchmark's Kafka and Lograft clusters for one {@code BenchClusterSpec}. Each starts on first use. */
final class RunningBenchClusters implements Closeable {
    private final BenchEnvironment workbench;
    private final BenchOptions options;
    private final BenchClusterSpec shape;
    private final Map<BenchmarkedSystem, BenchCluster> running = new ConcurrentHashMap<>();
    private final Set<BenchmarkedSystem> warm = ConcurrentHashMap.newKeySet();

    RunningBenchClusters(BenchEnvironment workbench, BenchOptions options, BenchClusterSpec shape) {
        this.options = options;
        this.workbench = workbench;
        this.shape = shape;
    }

    BenchClusterSpec shape() {
        return shape;
    }

    BenchCluster of(BenchmarkedSystem contender) throws Exception {
        BenchCluster brokers = running.get(owner(contender));
        if (brokers == null) {
            brokers = create(contender);
            running.put(owner(contender), brokers);
            brokers.start();
        }
        return brokers;
    }

    private BenchCluster create(BenchmarkedSystem contender) throws IOException, InterruptedException {
        if (!contender.hasKafkaBrokers()) {
            return new LograftBenchCluster(workbench, shape, options.text("CANDIDATE", "."));
        }
        return options.has("BASELINE")
                ? new LograftBenchCluster(workbench, shape, options.text("BASELINE", ""))
                : new KafkaBenchCluster(workbench, shape);
    }

    List<BenchCluster> running() {
        return List.copyOf(running.values());
    }

    /** Returns the resident MiB of each broker of the system that the contender does not use. */
    Map<Long, Double> memoryOfOthers(BenchmarkedSystem contender) throws IOException {
        Map<Long, Double> memory = new HashMap<>();
        for (Map.Entry<BenchmarkedSystem, BenchCluster> other : running.entrySet()) {
            if (other.getKey() != owner(contender)) {
                for (long pid : other.getValue().pids()) {
                    memory.put(pid, BenchProcessUsage.memoryMib(List.of(pid), "VmRSS"));
                }
            }
        }
        return memory;
    }

    /** Returns the contenders that need a warm-up. They count as warm from now on, until their brokers are discarded. */
    List<BenchmarkedSystem> beginWarmUp() {
        List<BenchmarkedSystem> cold = Stream.of(BenchmarkedSystem.values())
                .filter(each -> !warm.contains(each))
                .toList();
        warm.addAll(cold);
        return cold;
    }

    void discard(BenchmarkedSystem contender) throws IOException {
        warm.removeIf(each -> owner(each) == owner(contender));
        BenchCluster brokers = running.remove(owner(contender));
        if (brokers != null) {
            brokers.close();
        }
    }

    /** Both clients of Lograft use the same brokers, and so does Kafka with and without fsync. */
    private static BenchmarkedSystem owner(BenchmarkedSystem contender) {
        return contender.hasKafkaBrokers() ? BenchmarkedSystem.KAFKA : BenchmarkedSystem.SDK;
    }

    @Override
    public void close() throws IOException {
        discard(BenchmarkedSystem.KAFKA);
        discard(BenchmarkedSystem.SDK);
    }
}
