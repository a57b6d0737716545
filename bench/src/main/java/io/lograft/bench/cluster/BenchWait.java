package io.lograft.bench.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

/** Polls for a condition in a benchmark, and fails after a timeout. */
public final class BenchWait {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private BenchWait() {}

    /** A request that fails with an {@link ExecutionException} counts as "not yet", because brokers may be starting. */
    public static void await(String what, Callable<Boolean> condition) throws Exception {
        long startNs = System.nanoTime();
        ExecutionException last = null;
        while (System.nanoTime() - startNs < LIMIT.toNanos()) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (ExecutionException e) {
                last = e;
            }
            // Long waits poll less often, so that the requests do not slow down the awaited work.
            Thread.sleep(Duration.ofNanos(Math.clamp((System.nanoTime() - startNs) / 50, 20_000_000, 1_000_000_000)));
        }
        throw new IllegalStateException("after " + LIMIT.toMinutes() + " minutes it is not true that " + what, last);
    }
}
