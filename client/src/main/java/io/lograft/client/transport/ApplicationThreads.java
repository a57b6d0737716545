package io.lograft.client.transport;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Tells a thread that closes a client whether it is worth waiting for another thread of the application. Java has no
 * other way to tell than to look at that thread's stack. All methods are thread-safe.
 */
public final class ApplicationThreads {
    private static final long CHECK_EVERY_MS = 20;

    private ApplicationThreads() {}

    /**
     * Returns true if the thread is in {@code System.exit}. That call waits for the shutdown hooks and never returns, so
     * a hook must not wait for this thread.
     */
    public static boolean isExiting(Thread thread) {
        return Arrays.stream(thread.getStackTrace()).anyMatch(ApplicationThreads::isExit);
    }

    private static boolean isExit(StackTraceElement frame) {
        return frame.getClassName().equals("java.lang.Runtime")
                && frame.getMethodName().equals("exit");
    }

    /**
     * Waits until the future completes, or until {@code isOver}, which is checked every few milliseconds. Returns false
     * after the timeout. An interrupt does not end the wait, and its flag stays set.
     */
    public static boolean await(CompletableFuture<Void> done, BooleanSupplier isOver, long timeoutMs) {
        long startMs = ClientLoop.nowMs();
        while (!done.isDone() && !isOver.getAsBoolean()) {
            long leftMs = timeoutMs - (ClientLoop.nowMs() - startMs);
            if (leftMs <= 0) {
                return false;
            }
            done.copy()
                    .completeOnTimeout(null, Math.min(leftMs, CHECK_EVERY_MS), TimeUnit.MILLISECONDS)
                    .join();
        }
        return true;
    }

    /** Waits until {@code isOver}, which is checked every few milliseconds. Returns false after the timeout. */
    public static boolean await(BooleanSupplier isOver, long timeoutMs) {
        return await(new CompletableFuture<>(), isOver, timeoutMs);
    }
}
