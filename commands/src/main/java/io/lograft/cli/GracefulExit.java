package io.lograft.cli;

import io.lograft.client.Lograft;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Delays the process's exit on Ctrl-C or SIGTERM until the CLI command has printed its output. Used by one thread,
 * apart from the shutdown hook.
 */
public final class GracefulExit implements AutoCloseable {
    private static final Duration FINAL_OUTPUT_TIMEOUT = Duration.ofSeconds(3);

    private final CountDownLatch isOver = new CountDownLatch(1);
    private Thread hook;

    /** Turns off the SDK's wait for pending records at the exit, because each command decides how long it waits. */
    public static void replaceWaitOfSdk() {
        System.setProperty(Lograft.EXIT_TIMEOUT_PROPERTY, "0");
    }

    /**
     * Sets the reaction to a signal.
     *
     * @param stop makes the command come to its end
     * @param timeout how long that may take
     * @param giveUp makes the command end without waiting any longer
     */
    public void onSignal(Runnable stop, Duration timeout, Runnable giveUp) {
        hook = new Thread(
                () -> {
                    stop.run();
                    if (!isOverWithin(timeout)) {
                        giveUp.run();
                        isOverWithin(FINAL_OUTPUT_TIMEOUT);
                    }
                },
                "orderly end");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private boolean isOverWithin(Duration time) {
        try {
            return isOver.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Signals that the command has printed everything, so the process may exit. */
    @Override
    public void close() {
        isOver.countDown();
        if (hook != null) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException alreadyEnding) {
                hook = null; // The signal came: the hook has just been told that it need not wait.
            }
        }
    }
}
