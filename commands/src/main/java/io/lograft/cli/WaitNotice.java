package io.lograft.cli;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.client.LograftException;
import io.lograft.model.Amount;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Says what a command waits for while it is blocked in a call, so that no command is silent for long. A call that ends
 * within a second prints nothing. Work whose total is known has a {@link ProgressPrinter} instead.
 *
 * <pre>{@code
 * try (var _ = WaitNotice.of(context.err(), "waiting for the restore point", () -> obstacle(admin))) {
 *     return admin.restores().takeRestorePoint(wait);
 * }
 * }</pre>
 */
public final class WaitNotice implements AutoCloseable {
    private static final long POLL_MS = 1_000;

    /** A detail whose numbers alone have changed is shown this often, and one that has not changed half as often. */
    private static final long PROGRESS_MS = 5_000;

    private final PrintStream err;
    private final String activity;
    private final Supplier<String> detail;
    private final Thread thread;
    private Optional<String> shown = Optional.empty();
    private long shownAtMs;
    private boolean isClosed;

    WaitNotice(PrintStream err, String activity, Supplier<String> detail) {
        this.err = err;
        this.activity = activity;
        this.detail = detail;
        this.thread = Thread.ofPlatform().name("wait-notice").daemon().unstarted(this::watch);
    }

    /** Begins the notice. The activity is a phrase such as "waiting for broker 2 to stop". */
    public static WaitNotice of(PrintStream err, String activity) {
        return of(err, activity, () -> "");
    }

    /** Begins a notice whose detail another thread asks for each second. The detail is empty while none is known. */
    public static WaitNotice of(PrintStream err, String activity, Supplier<String> detail) {
        WaitNotice notice = new WaitNotice(err, activity, detail);
        notice.thread.start();
        return notice;
    }

    private void watch() {
        long startNs = System.nanoTime();
        try {
            while (true) {
                Thread.sleep(POLL_MS);
                show(Duration.ofNanos(System.nanoTime() - startNs).toMillis(), currentDetail());
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** The command's own call reports a cluster that does not answer, or a right that is missing. */
    private String currentDetail() {
        try {
            return detail.get();
        } catch (LograftException unknown) {
            return "";
        }
    }

    /** Prints a line if the reason is new, or the last line is old. */
    synchronized void show(long elapsedMs, String now) {
        boolean isDue = shown.map(last -> !withoutNumbers(last).equals(withoutNumbers(now))
                        || elapsedMs - shownAtMs >= (last.equals(now) ? 2 * PROGRESS_MS : PROGRESS_MS))
                .orElse(true);
        if (isDue && !isClosed) {
            String time = elapsedMs < PROGRESS_MS ? "" : " (" + Amount.ofSeconds(elapsedMs / 1_000) + ")";
            err.println(TerminalEscaper.escapeLine(activity + (now.isEmpty() ? "" : ": " + now) + time));
            shown = Optional.of(now);
            shownAtMs = elapsedMs;
        }
    }

    private static String withoutNumbers(String text) {
        return text.replaceAll("[0-9]+", "");
    }

    /** No line follows once this has returned. */
    @Override
    public synchronized void close() {
        isClosed = true;
        thread.interrupt();
    }
}
