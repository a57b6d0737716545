package io.lograft.bench.wide;

import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.report.BenchResults;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchmarkedSystem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One row of the wide table: a use of the brokers with one figure, and what that is compared with.
 *
 * @param benchCase has Lograft as its last contender, and the rival before it, if there is one
 */
record WideRow(BenchCase benchCase, String figure, BenchCase.Steps rivalSteps, List<OutsideProgram> programs) {
    static final String RECORDS = BenchSample.RATE;

    /** The following three figures are derived from the rate that {@link BenchTrial#meter} has noted. */
    static final String CALLS = "calls/s";

    static final String MILLIS = "ms";
    static final String SECONDS = "s";

    /** The cluster of most rows. */
    static final BenchClusterSpec USUAL = BenchClusterSpec.THREE.with(BenchClusterSpec.Service.HTTP);

    /** A row with the same steps and Kafka's clients on both systems. */
    static WideRow both(String name, String figure, BenchCase.Steps steps) {
        return own(name, figure, steps).between(BenchmarkedSystem.KAFKA, BenchmarkedSystem.KAFKA_CLIENT, steps);
    }

    /** A row for one of Lograft's own interfaces, in which the trial's driver is the SDK. It has no rival yet. */
    static WideRow own(String name, String figure, BenchCase.Steps steps) {
        return new WideRow(BenchCase.of(name, USUAL, steps).only(BenchmarkedSystem.SDK), figure, steps, List.of());
    }

    /** Compares with these steps on Kafka. */
    WideRow besideKafka(BenchCase.Steps steps) {
        return between(BenchmarkedSystem.KAFKA, BenchmarkedSystem.SDK, steps);
    }

    /** Compares with other steps on Lograft, which have Kafka's clients. The words join the row's name. */
    WideRow beside(String baseline, BenchCase.Steps steps) {
        return with(benchCase.named(benchCase.name() + ", beside " + baseline))
                .between(BenchmarkedSystem.REFERENCE, BenchmarkedSystem.SDK, steps);
    }

    private WideRow between(BenchmarkedSystem rival, BenchmarkedSystem ours, BenchCase.Steps steps) {
        return new WideRow(benchCase.with(List.of(rival, ours)), figure, steps, programs);
    }

    WideRow on(BenchClusterSpec shape) {
        return with(copy(benchCase, shape, benchCase.steps()));
    }

    /** For a row whose rounds are long. It has two of them, and no warm-up of its own. */
    WideRow lengthy() {
        return with(benchCase.withoutWarmUp().withRounds(2));
    }

    WideRow needing(OutsideProgram... needed) {
        return new WideRow(benchCase, figure, rivalSteps, List.of(needed));
    }

    private WideRow with(BenchCase other) {
        return new WideRow(other, figure, rivalSteps, programs);
    }

    /** Returns the case that measures this row beside its rival. */
    BenchCase toCase() {
        return copy(benchCase, benchCase.shape(), trial -> {
            boolean isRival =
                    trial.contender() == BenchmarkedSystem.KAFKA || trial.contender() == BenchmarkedSystem.REFERENCE;
            (isRival ? rivalSteps : benchCase.steps()).run(trial);
            reduce(trial.figures());
        });
    }

    /** Returns the case that measures Lograft's side of this row, also on the brokers of {@code BASELINE}. */
    BenchCase toBaselineCase() {
        BenchmarkedSystem ours = benchCase.contenders().getLast();
        BenchmarkedSystem older =
                ours == BenchmarkedSystem.SDK ? BenchmarkedSystem.BASELINE_SDK : BenchmarkedSystem.KAFKA;
        return between(older, ours, benchCase.steps()).toCase();
    }

    private static BenchCase copy(BenchCase from, BenchClusterSpec shape, BenchCase.Steps steps) {
        BenchCase copy =
                BenchCase.of(from.name(), shape, steps).with(from.contenders()).withRounds(from.rounds());
        return from.warmUp().isPresent() ? copy : copy.withoutWarmUp();
    }

    /** Leaves the row's figure in the first place, followed by the brokers' CPU time and the marks. */
    void reduce(Map<String, Double> figures) {
        double value = figures.containsKey(figure) ? figures.get(figure) : fromRate(figures.get(BenchSample.RATE));
        RowLoads.check(Double.isFinite(value), "the round has measured nothing");
        Map<String, Double> others = new LinkedHashMap<>(figures);
        others.keySet().removeIf(name -> !name.equals(BenchSample.BROKER_CPU) && !BenchResults.isMark(name));
        figures.clear();
        figures.put(figure, value);
        figures.putAll(others);
    }

    private double fromRate(double perMs) {
        return switch (figure) {
            case CALLS -> perMs * 1000;
            case MILLIS -> 1 / perMs;
            case SECONDS -> 1 / perMs / 1000;
            default -> throw new IllegalStateException("the round has not noted the figure " + figure);
        };
    }
}
