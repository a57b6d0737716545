package io.lograft.bench.run;

import io.lograft.bench.cluster.BenchClusterSpec;
import java.util.List;

/**
 * One benchmark scenario. It is measured in several rounds, on each of the compared systems in turn.
 *
 * @param seconds this case's share of the run's time budget, in the subjects that have one
 * @param after the earlier cases whose load a system must have sustained to take part in this case
 */
public record BenchCase(
        String name,
        BenchClusterSpec shape,
        Steps steps,
        List<BenchmarkedSystem> contenders,
        int rounds,
        BenchWarmUpPlan warmUp,
        int seconds,
        List<String> after) {

    /** One round for one contender. */
    public interface Steps {
        void run(BenchTrial trial) throws Exception;
    }

    /** A case with a warm-up and three rounds, for all contenders. */
    public static BenchCase of(String name, BenchClusterSpec shape, Steps steps) {
        BenchWarmUpPlan warmUp = new BenchWarmUpPlan(BenchWarmUpPlan.When.ALWAYS, steps);
        return new BenchCase(name, shape, steps, List.of(BenchmarkedSystem.values()), 3, warmUp, 0, List.of());
    }

    public BenchCase only(BenchmarkedSystem... allowed) {
        List<BenchmarkedSystem> left =
                contenders.stream().filter(List.of(allowed)::contains).toList();
        return new BenchCase(name, shape, steps, left, rounds, warmUp, seconds, after);
    }

    public BenchCase withRounds(int count) {
        return new BenchCase(name, shape, steps, contenders, count, warmUp, seconds, after);
    }

    public BenchCase withoutWarmUp() {
        return with(new BenchWarmUpPlan(BenchWarmUpPlan.When.NEVER, steps));
    }

    /** Warms up with another load than the case's own. */
    public BenchCase warmedBy(Steps load) {
        return with(new BenchWarmUpPlan(BenchWarmUpPlan.When.ALWAYS, load));
    }

    public BenchCase warmedIfCold() {
        return warmedIfCold(steps);
    }

    public BenchCase warmedIfCold(Steps load) {
        return with(new BenchWarmUpPlan(BenchWarmUpPlan.When.IF_COLD, load));
    }

    private BenchCase with(BenchWarmUpPlan plan) {
        return new BenchCase(name, shape, steps, contenders, rounds, plan, seconds, after);
    }

    public BenchCase within(int share) {
        return new BenchCase(name, shape, steps, contenders, rounds, warmUp, share, after);
    }

    public BenchCase following(List<String> easier) {
        return new BenchCase(name, shape, steps, contenders, rounds, warmUp, seconds, easier);
    }
}
