package io.lograft.bench.run;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.cluster.BenchProfiler;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.report.BenchMedianMinMax;
import io.lograft.bench.report.BenchResultFile;
import io.lograft.bench.report.BenchResults;
import io.lograft.bench.report.BenchSample;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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
    /** A run with a time budget begins no trial when it is so far beyond the end of its plan. */
    private static final double OVERRUN_SECONDS_MAX = 180;

    /** How far such a run may fall behind its plan before cases lose warm-up time, and again before they lose rounds. */
    private static final double GRACE_SECONDS = 65;

    private static final String WARM_UP = "warm-up";
    private static final double CLUSTER_START_SECONDS = 25;
    private static final Duration BUDGETED_TRIAL_MAX = Duration.ofMinutes(3);
    private static final Duration TRIAL_MAX = Duration.ofMinutes(30);

    private final BenchEnvironment workbench;
    private final BenchOptions options;
    private final BenchResultFile results;
    private final long startNs = System.nanoTime();
    private RunningBenchClusters clusters;
    private boolean hasBudget;
    private double budgetSeconds;
    private Optional<BenchProfiler> profiler = Optional.empty();

    public BenchCaseRunner(BenchEnvironment workbench, BenchOptions options, BenchResultFile results) {
        this.workbench = workbench;
        this.options = options;
        this.results = results;
    }

    /** Runs the cases. With a time budget, each keeps to its share, and leaves unused time to the next. */
    public void run(List<BenchCase> cases, boolean withBudget) throws IOException, InterruptedException {
        hasBudget = withBudget;
        budgetSeconds = plannedSeconds(cases) + OVERRUN_SECONDS_MAX;
        if (options.has("PROFILE")) {
            profiler = Optional.of(new BenchProfiler(workbench));
        }
        double planned = 0;
        for (BenchCase next : cases) {
            if (clusters == null || !clusters.shape().equals(next.shape())) {
                closeClusters();
                clusters = new RunningBenchClusters(workbench, options, next.shape());
                planned += CLUSTER_START_SECONDS;
            }
            planned += next.seconds();
            run(next, Math.clamp(now() + next.seconds(), planned, planned + GRACE_SECONDS));
            deleteTopics();
        }
        closeClusters();
    }

    /** Returns the time that a run with a budget plans for these cases, and for starting their clusters. */
    static double plannedSeconds(List<BenchCase> cases) {
        double seconds = 0;
        for (int i = 0; i < cases.size(); i++) {
            boolean startsCluster =
                    i == 0 || !cases.get(i).shape().equals(cases.get(i - 1).shape());
            seconds += cases.get(i).seconds() + (startsCluster ? CLUSTER_START_SECONDS : 0);
        }
        return seconds;
    }

    private void run(BenchCase current, double deadline) throws IOException, InterruptedException {
        BenchResults earlier = new BenchResults(results.read());
        List<BenchmarkedSystem> contenders = new ArrayList<>(current.contenders());
        contenders.removeIf(each -> current.after().stream().anyMatch(easier -> earlier.isBehind(easier, each.title)));
        BenchRoundPolicy policy = new BenchRoundPolicy(current.rounds(), hasBudget ? deadline : Double.MAX_VALUE);
        double roundSeconds = 0;
        for (int done = 0; policy.measuresAgain(done, now(), roundSeconds, GRACE_SECONDS); done++) {
            warmUp(
                    current,
                    contenders,
                    done,
                    hasBudget
                            ? new BenchRoundPolicy(current.rounds() - done, deadline)
                            : new BenchRoundPolicy(0, now() + options.warmUpSecondsMax()));
            double began = now();
            for (BenchmarkedSystem contender : List.copyOf(contenders)) {
                Map<String, Double> figures = attempt(current, current.steps(), contender, "round " + (done + 1));
                if (figures.containsKey(BenchSample.DISTURBED)) {
                    // Idle brokers return their memory only once after each burst.
                    figures = attempt(current, current.steps(), contender, "round " + (done + 1));
                }
                save(current, contender, done + 1, figures);
                if (figures.containsKey(BenchSample.FAILED)) {
                    contenders.remove(contender);
                }
            }
            roundSeconds = now() - began;
            // Memory that a deleted topic has just freed is cheaper to write to, so each contender goes first in turn.
            Collections.rotate(contenders, 1);
        }
    }

    /** After one trial for each contender that needs it, the coldest goes next. Contenders that fail are removed. */
    private void warmUp(BenchCase current, List<BenchmarkedSystem> contenders, int roundsDone, BenchRoundPolicy policy)
            throws IOException, InterruptedException {
        List<BenchmarkedSystem> warming = new ArrayList<>(contenders);
        warming.removeIf(each -> !current.warmUp().isDue(roundsDone, clusters.isWarm(each)));
        Map<BenchmarkedSystem, Double> compiling = new EnumMap<>(BenchmarkedSystem.class);
        List<Double> seconds = new ArrayList<>();
        while (!warming.isEmpty()) {
            BenchmarkedSystem coldest = Collections.max(
                    warming, Comparator.comparing(each -> compiling.getOrDefault(each, Double.MAX_VALUE)));
            if (compiling.containsKey(coldest)
                    && !policy.warmsAgain(compiling.get(coldest), now(), typicalSeconds(seconds) * contenders.size())) {
                return;
            }
            double began = now();
            Map<String, Double> figures = attempt(current, current.warmUp().steps(), coldest, WARM_UP);
            seconds.add(now() - began);
            compiling.put(coldest, figures.getOrDefault(BenchSample.COMPILING, 0.0));
            if (figures.containsKey(BenchSample.FAILED)) {
                save(current, coldest, 0, figures);
                contenders.remove(coldest);
                warming.remove(coldest);
            } else {
                clusters.markWarm(coldest);
            }
        }
    }

    /** The first trials also start brokers and fill topics, so one of the shorter ones is the better estimate. */
    private static double typicalSeconds(List<Double> seconds) {
        return seconds.stream().sorted().toList().get((seconds.size() - 1) / 3);
    }

    private Map<String, Double> attempt(
            BenchCase current, BenchCase.Steps steps, BenchmarkedSystem contender, String round)
            throws IOException, InterruptedException {
        String label =
                String.format(Locale.ROOT, "%4.0f s  %s; %s; %s: ", now(), current.name(), contender.title, round);
        if (hasBudget && now() > budgetSeconds) {
            System.err.println(label + "the run has no time left");
            return Map.of(BenchSample.FAILED, 1.0);
        }
        Optional<BenchTrial.Profile> profile = profiler.filter(any -> !round.equals(WARM_UP))
                .map(sampler ->
                        new BenchTrial.Profile(sampler, current.name() + "; " + contender.shortName + "; " + round));
        BenchTrial trial = new BenchTrial(workbench, options, clusters, contender, profile);
        boolean hasSucceeded = completes(label, () -> {
            steps.run(trial);
            trial.end();
        });
        if (!hasSucceeded) {
            // The brokers may be in any state now. Without them, clients that hang end too.
            clusters.discard(contender);
            Thread.ofPlatform().daemon().start(new FutureTask<>(() -> completes(label, trial::closeResources)));
            return Map.of(BenchSample.FAILED, 1.0);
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
        Duration limit = hasBudget ? BUDGETED_TRIAL_MAX : TRIAL_MAX;
        try {
            task.get(limit.toSeconds(), TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException e) {
            report(label + "error", e.getCause());
        } catch (TimeoutException e) {
            e.setStackTrace(thread.getStackTrace());
            report(label + "error: no end after " + limit.toSeconds() + " s", e);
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
