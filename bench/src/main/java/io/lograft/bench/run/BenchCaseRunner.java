package io.lograft.bench.run;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.cluster.BenchProfiler;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.report.BenchMedianMinMax;
import io.lograft.bench.report.BenchResultFile;
import io.lograft.bench.report.BenchResults;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.report.WideTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Runs benchmark cases in sequence, and saves each measurement at once. A trial that fails or hangs affects only its
 * own case.
 */
public final class BenchCaseRunner {
    /** How often a trial that is cold or disturbed is repeated. The last one counts, and the tables mark it if it is cold. */
    private static final int REPEATS_MAX = 3;

    /** The seconds after which the warm-up of one row of the wide table begins no further pass. */
    private static final int ROW_WARM_UP_SECONDS = 6;

    /** The first row on new brokers also warms the code that all rows share. */
    private static final int FIRST_ROW_WARM_UP_SECONDS = 60;

    private static final String WARM_UP = "warm-up";
    private static final Map<String, Double> FAILURE = Map.of(BenchSample.FAILED, 1.0);

    private record LoadOnSystem(String load, BenchmarkedSystem system) {}

    private final BenchEnvironment workbench;
    private final BenchOptions options;
    private final BenchResultFile results;
    private final Duration trialMax;
    private final long startNs = System.nanoTime();
    private final Set<LoadOnSystem> failedWarmUps = new HashSet<>();
    private final Set<LoadOnSystem> unfinishedWarmUps = new HashSet<>();
    private RunningBenchClusters clusters;
    private Optional<BenchProfiler> profiler = Optional.empty();

    public BenchCaseRunner(
            BenchEnvironment workbench, BenchOptions options, BenchResultFile results, Duration trialMax) {
        this.trialMax = trialMax;
        this.workbench = workbench;
        this.options = options;
        this.results = results;
    }

    /** Runs the cases. Each gets all its rounds, however long that takes. */
    public void run(List<BenchCase> cases) throws IOException, InterruptedException {
        if (options.has("PROFILE")) {
            profiler = Optional.of(new BenchProfiler(workbench));
        }
        for (int i = 0; i < cases.size(); i++) {
            BenchCase next = cases.get(i);
            if (clusters == null || !clusters.shape().equals(next.shape())) {
                closeClusters();
                clusters = new RunningBenchClusters(workbench, options, next.shape());
            }
            if (WideTable.isRow(next.name())) {
                measure(warmedAlone(next), List.of());
            } else {
                measure(
                        next,
                        cases.stream()
                                .skip(i)
                                .takeWhile(each -> each.shape().equals(next.shape()))
                                .toList());
            }
            deleteTopics();
        }
        closeClusters();
    }

    /**
     * Warms the clusters with the load of one row, because passes over all rows would take hours. Returns the row
     * without the systems that have failed in that. Its rounds count even if they are cold.
     */
    private BenchCase warmedAlone(BenchCase row) throws IOException, InterruptedException {
        if (row.warmUp().isEmpty()) {
            return row;
        }
        int seconds = clusters.beginWarmUp().isEmpty() ? ROW_WARM_UP_SECONDS : FIRST_ROW_WARM_UP_SECONDS;
        double deadline = Double.POSITIVE_INFINITY;
        BenchWarmUp warmUp = new BenchWarmUp(List.of(row), row.contenders());
        List<BenchmarkedSystem> contenders = new ArrayList<>(row.contenders());
        while (!warmUp.nextPass().isEmpty() && now() < deadline) {
            for (BenchWarmUp.Trial trial : warmUp.nextPass().getFirst()) {
                Map<String, Double> figures = attempt(trial.load, trial.system, WARM_UP);
                trial.ended(figures);
                if (figures.equals(FAILURE)) {
                    save(row, trial.system, 1, FAILURE);
                    contenders.remove(trial.system);
                }
            }
            // The first pass does not count, because it also creates the row's topics and records.
            deadline = Math.min(deadline, now() + Math.min(seconds, options.warmUpSecondsMax()));
        }
        return row.with(contenders).withoutWarmUp();
    }

    /** Warms the clusters that are new, or were replaced after a failure, for all these cases. */
    private void warmUp(List<BenchCase> cases) throws IOException, InterruptedException {
        for (List<BenchmarkedSystem> cold = clusters.beginWarmUp(); !cold.isEmpty(); cold = clusters.beginWarmUp()) {
            runPasses(new BenchWarmUp(cases, cold));
        }
    }

    private void runPasses(BenchWarmUp warmUp) throws IOException, InterruptedException {
        double deadline = now() + options.warmUpSecondsMax();
        while (!warmUp.nextPass().isEmpty() && now() < deadline) {
            for (List<BenchWarmUp.Trial> trials : warmUp.nextPass()) {
                for (BenchWarmUp.Trial trial : trials) {
                    trial.ended(attemptUnlessFailed(trial));
                }
                deleteTopics();
            }
        }
        warmUp.nextPass().stream()
                .flatMap(List::stream)
                .forEach(trial -> unfinishedWarmUps.add(new LoadOnSystem(trial.load.name(), trial.system)));
    }

    /** A failure discards the cluster, so a load that has failed once must not end the next warm-up too. */
    private Map<String, Double> attemptUnlessFailed(BenchWarmUp.Trial trial) throws IOException, InterruptedException {
        LoadOnSystem key = new LoadOnSystem(trial.load.name(), trial.system);
        if (failedWarmUps.contains(key)) {
            return FAILURE;
        }
        Map<String, Double> figures = attempt(trial.load, trial.system, WARM_UP);
        if (figures.equals(FAILURE)) {
            failedWarmUps.add(key);
        }
        return figures;
    }

    private void measure(BenchCase current, List<BenchCase> ofThisCluster) throws IOException, InterruptedException {
        BenchResults earlier = new BenchResults(results.read());
        List<BenchmarkedSystem> contenders = new ArrayList<>(current.contenders());
        contenders.removeIf(each -> current.after().stream().anyMatch(easier -> earlier.isBehind(easier, each.title)));
        for (int round = 1; round <= current.rounds(); round++) {
            for (BenchmarkedSystem contender : List.copyOf(contenders)) {
                if (current.warmUp().isPresent()) {
                    warmUp(ofThisCluster);
                    save(
                            current,
                            contender,
                            round,
                            marksOf(new LoadOnSystem(current.warmUp().get().name(), contender)));
                }
                Map<String, Double> figures = attempt(current.load(), contender, "round " + round);
                for (int repeats = 0; repeats < REPEATS_MAX && isUnfit(current, figures); repeats++) {
                    figures = attempt(current.load(), contender, "round " + round);
                }
                save(current, contender, round, figures);
                if (figures.containsKey(BenchSample.FAILED)) {
                    contenders.remove(contender);
                }
            }
            // A trial can affect the next, so both the place and the predecessor of each contender change.
            Collections.reverse(contenders);
            if (round % 2 == 0 && contenders.size() > 2) {
                Collections.rotate(contenders, 1);
            }
        }
    }

    private Map<String, Double> marksOf(LoadOnSystem warmUp) {
        if (failedWarmUps.contains(warmUp)) {
            return FAILURE;
        }
        return unfinishedWarmUps.contains(warmUp) ? Map.of(BenchSample.WARM_UP_UNFINISHED, 1.0) : Map.of();
    }

    /** Looks only at the conditions of a trial, and never at its result. */
    private static boolean isUnfit(BenchCase current, Map<String, Double> figures) {
        return figures.containsKey(BenchSample.DISTURBED) || (current.isSteady() && BenchResults.isCold(figures));
    }

    private Map<String, Double> attempt(BenchCase.Load load, BenchmarkedSystem contender, String round)
            throws IOException, InterruptedException {
        String label = String.format(Locale.ROOT, "%4.0f s  %s; %s; %s: ", now(), load.name(), contender.title, round);
        Optional<BenchTrial.Profile> profile = profiler.filter(any -> !round.equals(WARM_UP))
                .map(sampler ->
                        new BenchTrial.Profile(sampler, load.name() + "; " + contender.shortName + "; " + round));
        BenchTrial trial = new BenchTrial(workbench, options, clusters, contender, profile);
        boolean hasSucceeded = completes(label, () -> {
            load.steps().run(trial);
            trial.end();
        });
        if (!hasSucceeded) {
            // The brokers may be in any state now. Without them, clients that hang end too.
            clusters.discard(contender);
            Thread.ofPlatform().daemon().start(new FutureTask<>(() -> completes(label, trial::closeResources)));
            return FAILURE;
        }
        System.err.println(label
                + trial.figures().entrySet().stream()
                        .map(figure -> figure.getKey() + " " + BenchMedianMinMax.format(figure.getValue()))
                        .collect(Collectors.joining("; ")));
        return trial.figures();
    }

    /** Runs the phase on a thread that can be given up, and reports a failure. */
    private boolean completes(String label, FixedRateLoad.Phase phase) throws InterruptedException {
        FutureTask<Void> task = new FutureTask<>(() -> {
            phase.run();
            return null;
        });
        Thread thread = Thread.ofPlatform().daemon().start(task);
        try {
            task.get(trialMax.toSeconds(), TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException e) {
            report(label + "error", e.getCause());
        } catch (TimeoutException e) {
            e.setStackTrace(thread.getStackTrace());
            report(label + "error: no end after " + trialMax.toSeconds() + " s", e);
            task.cancel(true);
        }
        return false;
    }

    /** Prints a failure, unless Ctrl-C caused it by killing the brokers. In that case it blocks until the JVM exits. */
    private void report(String text, Throwable failure) throws InterruptedException {
        if (workbench.isClosed()) {
            Thread.currentThread().join();
        }
        System.err.println(text);
        failure.printStackTrace(System.err);
    }

    private void save(BenchCase current, BenchmarkedSystem contender, int round, Map<String, Double> figures)
            throws IOException {
        results.append(figures.entrySet().stream()
                .map(figure ->
                        new BenchSample(current.name(), contender.title, round, figure.getKey(), figure.getValue()))
                .toList());
    }

    private void deleteTopics() throws IOException, InterruptedException {
        for (BenchCluster brokers : clusters.running()) {
            if (!completes(
                    "deleting topics: ",
                    () -> brokers.topics().delete(brokers.topics().names()))) {
                clusters.close();
                return;
            }
        }
    }

    private void closeClusters() throws IOException {
        if (clusters != null) {
            clusters.close();
        }
    }

    private double now() {
        return (System.nanoTime() - startNs) / 1e9;
    }
}
