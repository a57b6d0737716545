package io.lograft.bench.run;

import io.lograft.bench.cluster.BenchClusterSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One benchmark scenario. It is measured in several rounds, on each of the compared systems in turn.
 *
 * @param warmUp the load that warms the cluster for this case. Cases that run the same code share one.
 * @param isSteady false if the case runs code that no warm-up reaches, as a fault does
 * @param after the earlier cases whose load a system must have sustained to take part in this case
 */
public record BenchCase(
        String name,
        BenchClusterSpec shape,
        Steps steps,
        List<BenchmarkedSystem> contenders,
        int rounds,
        Optional<Load> warmUp,
        boolean isSteady,
        List<String> after) {

    /** One round for one contender. */
    public interface Steps {
        void run(BenchTrial trial) throws Exception;
    }

    /** A load that warms a cluster. Loads with the same name are the same. */
    public record Load(String name, Steps steps) {}

    /** A case with a warm-up and three rounds, for Kafka as it comes and for Lograft with both clients. */
    public static BenchCase of(String name, BenchClusterSpec shape, Steps steps) {
        List<BenchmarkedSystem> contenders =
                List.of(BenchmarkedSystem.KAFKA, BenchmarkedSystem.KAFKA_CLIENT, BenchmarkedSystem.SDK);
        return new BenchCase(name, shape, steps, contenders, 3, Optional.of(new Load(name, steps)), true, List.of());
    }

    public Load load() {
        return new Load(name, steps);
    }

    public BenchCase only(BenchmarkedSystem... allowed) {
        return with(contenders.stream().filter(List.of(allowed)::contains).toList());
    }

    /** Also measures Kafka with an fsync for each write. The case must create its topics in each round. */
    public BenchCase withKafkaFsync() {
        return plus(BenchmarkedSystem.KAFKA_FSYNC);
    }

    /** If the case compares the SDK with other brokers, it also measures the SDK on those. They must be Lograft's. */
    BenchCase withBaselineSdk() {
        return contenders.containsAll(List.of(BenchmarkedSystem.KAFKA, BenchmarkedSystem.SDK))
                ? plus(BenchmarkedSystem.BASELINE_SDK)
                : this;
    }

    private BenchCase plus(BenchmarkedSystem system) {
        return with(Stream.concat(contenders.stream(), Stream.of(system)).toList());
    }

    public BenchCase with(List<BenchmarkedSystem> systems) {
        return new BenchCase(name, shape, steps, systems, rounds, warmUp, isSteady, after);
    }

    public BenchCase named(String other) {
        return new BenchCase(other, shape, steps, contenders, rounds, warmUp, isSteady, after);
    }

    public BenchCase withRounds(int count) {
        return new BenchCase(name, shape, steps, contenders, count, warmUp, isSteady, after);
    }

    public BenchCase withoutWarmUp() {
        return new BenchCase(name, shape, steps, contenders, rounds, Optional.empty(), false, after);
    }

    /** Warms up with another load than the case's own. */
    public BenchCase warmedBy(Load load) {
        return new BenchCase(name, shape, steps, contenders, rounds, Optional.of(load), isSteady, after);
    }

    public BenchCase unsteady() {
        return new BenchCase(name, shape, steps, contenders, rounds, warmUp, false, after);
    }

    public BenchCase following(List<String> easier) {
        return new BenchCase(name, shape, steps, contenders, rounds, warmUp, isSteady, easier);
    }
}
