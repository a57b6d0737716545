package io.lograft.bench.run;

import io.lograft.bench.report.BenchResults;
import io.lograft.bench.report.BenchSample;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which trials the warm-up of a pair of clusters still needs. All loads take turns, because each can make the
 * JIT compilers discard code that they compiled for another. A load is repeated until it gets no faster: quiet
 * compilers alone do not show that, since a JVM goes on improving in small steps for minutes.
 */
final class BenchWarmUp {
    /** A load is warm after so many trials in a row without a gain. */
    private static final int FLAT_TRIALS = 2;

    /** A smaller gain over the best trial so far is noise. */
    private static final double GAIN_MIN = 1.05;

    /** One load on one system, with its best figures so far. */
    static final class Trial {
        final BenchCase.Load load;
        final BenchmarkedSystem system;
        private double bestRate;
        private double bestCpu = Double.POSITIVE_INFINITY;
        private int flatTrials;
        private boolean isDone;

        private Trial(BenchCase.Load load, BenchmarkedSystem system) {
            this.load = load;
            this.system = system;
        }

        /** Takes the figures of a trial. A load that fails is not repeated. */
        void ended(Map<String, Double> figures) {
            double rate = figures.getOrDefault(BenchSample.RATE, 0.0);
            double cpu = figures.getOrDefault(BenchSample.BROKER_CPU, Double.POSITIVE_INFINITY);
            boolean hasGained = rate > bestRate * GAIN_MIN || cpu * GAIN_MIN < bestCpu;
            if (hasGained) {
                // Small gains leave the best figures alone, so that they add up.
                bestRate = Math.max(bestRate, rate);
                bestCpu = Math.min(bestCpu, cpu);
            }
            flatTrials = hasGained ? 0 : flatTrials + 1;
            isDone = figures.containsKey(BenchSample.FAILED)
                    || (flatTrials >= FLAT_TRIALS && !BenchResults.isCold(figures));
        }
    }

    private final Map<String, List<Trial>> trialsByLoad = new LinkedHashMap<>();

    /** Plans the warm-up of these systems, for all cases that share their clusters. */
    BenchWarmUp(List<BenchCase> cases, List<BenchmarkedSystem> systems) {
        for (BenchCase each : cases) {
            each.warmUp()
                    .ifPresent(load ->
                            each.contenders().stream().filter(systems::contains).forEach(system -> add(load, system)));
        }
    }

    private void add(BenchCase.Load load, BenchmarkedSystem system) {
        List<Trial> trials = trialsByLoad.computeIfAbsent(load.name(), name -> new ArrayList<>());
        // Kafka's fsync is the same code under every load, so one load warms it.
        boolean isKafkaWarmed = trials.stream().anyMatch(trial -> trial.system == BenchmarkedSystem.KAFKA);
        List<Trial> rivals = system == BenchmarkedSystem.KAFKA_FSYNC && isKafkaWarmed
                ? trialsByLoad.values().stream().flatMap(List::stream).toList()
                : trials;
        if (rivals.stream().noneMatch(trial -> trial.system == system)) {
            trials.add(new Trial(load, system));
        }
    }

    /** Returns the trials of the next pass, grouped by load. It is empty when everything is warm. */
    List<List<Trial>> nextPass() {
        return trialsByLoad.values().stream()
                .map(trials -> trials.stream().filter(trial -> !trial.isDone).toList())
                .filter(trials -> !trials.isEmpty())
                .toList();
    }
}
