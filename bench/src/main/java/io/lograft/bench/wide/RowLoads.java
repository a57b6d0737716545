package io.lograft.bench.wide;

import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.run.BenchTrial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;

/** The ways in which rows measure their work, and check that it was done. */
final class RowLoads {
    private static final double ROUND_SECONDS = 1.5;

    /** Opens the clients of one thread, and returns its step. A step returns how many records or calls it has finished. */
    interface StepFactory {
        BenchTrial.Work open(int thread) throws Exception;
    }

    private RowLoads() {}

    /** The time of a round that repeats its work. */
    static Duration roundTime(BenchTrial trial) {
        return trial.options().time(ROUND_SECONDS);
    }

    /** Measures a phase that runs once. */
    static void once(BenchTrial trial, FixedRateLoad.Phase phase) throws Exception {
        trial.meter(() -> call(phase).run());
    }

    /** Returns a step that counts as one call. */
    static BenchTrial.Work call(FixedRateLoad.Phase phase) {
        return () -> {
            phase.run();
            return 1;
        };
    }

    /** Repeats one call for the time of a round. */
    static void repeat(BenchTrial trial, FixedRateLoad.Phase phase) throws Exception {
        repeat(trial, 1, _ -> call(phase));
    }

    static long repeat(BenchTrial trial, int threads, StepFactory factory) throws Exception {
        return repeat(trial, threads, Long.MAX_VALUE, factory);
    }

    /**
     * Repeats each thread's step until the round's time or the count is reached. Each thread's first success is not
     * measured, because it connects. Returns the count with those.
     */
    static long repeat(BenchTrial trial, int threads, long countMax, StepFactory factory) throws Exception {
        List<BenchTrial.Work> steps = new ArrayList<>();
        while (steps.size() < threads) {
            steps.add(factory.open(steps.size()));
        }
        long first = runUntil(steps, (own, _) -> own > 0);
        AtomicLong measured = new AtomicLong();
        trial.meter(() -> {
            long endNs = System.nanoTime() + roundTime(trial).toNanos();
            measured.set(runUntil(
                    steps, (_, all) -> first + all >= countMax || (all > 0 && System.nanoTime() - endNs > 0)));
            return measured.get();
        });
        check(measured.get() > 0, "nothing was left to measure");
        return first + measured.get();
    }

    /** Runs each step on its own thread, until the thread's count and that of all threads say so. Returns the latter. */
    private static long runUntil(List<BenchTrial.Work> steps, BiPredicate<Long, Long> isDone) throws Exception {
        AtomicLong all = new AtomicLong();
        MaxThroughputLoad.runInParallel(steps.stream()
                .<Callable<Void>>map(step -> () -> {
                    for (long own = 0;
                            !isDone.test(own, all.get())
                                    && !Thread.currentThread().isInterrupted(); ) {
                        long count = step.run();
                        own += count;
                        all.addAndGet(count);
                    }
                    return null;
                })
                .toList());
        return all.get();
    }

    /** Runs work that writes, and checks that the topic has grown by as many records as the work has counted. */
    static void writing(BenchTrial trial, String topic, BenchTrial.Work work) throws Exception {
        long before = trial.brokers().topics().recordCount(topic);
        long count = work.run();
        expect("new records", count, trial.brokers().topics().recordCount(topic) - before);
    }

    static void expect(String what, long expected, long actual) {
        check(expected == actual, "expected " + expected + " " + what + ", but found " + actual);
    }

    static void check(boolean isTrue, String otherwise) {
        if (!isTrue) {
            throw new IllegalStateException(otherwise);
        }
    }

    /** Waits until the brokers take less than a quarter of a core, but at most a minute. */
    static void awaitQuiet(BenchTrial trial) throws Exception {
        List<Long> pids = trial.brokers().pids();
        for (long waitedMs = 0; waitedMs < trial.options().time(60).toMillis(); waitedMs += 400) {
            BenchProcessUsage before = BenchProcessUsage.of(pids);
            Thread.sleep(400);
            if (BenchProcessUsage.of(pids).since(before).workMicros() < 100_000) {
                return;
            }
        }
    }
}
