package io.lograft.bench.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

/** Waits for a condition, up to a limit. */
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
            // Long waits ask less often, so that the questions do not slow down what is waited for.
            Thread.sleep(Duration.ofNanos(Math.clamp((System.nanoTime() - startNs) / 50, 20_000_000, 1_000_000_000)));
        }
        throw new IllegalStateException("after " + LIMIT.toMinutes() + " minutes it is not true that " + what, last);
    }
}
