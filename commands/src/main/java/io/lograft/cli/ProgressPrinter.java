package io.lograft.cli;

import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/**
 * Shows the progress of a CLI command: a progress bar on a terminal, and otherwise an occasional line. Not thread-safe.
 */
public final class ProgressPrinter implements AutoCloseable {
    private static final long RATE_LINE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long BAR_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int STEP_LINES = 4;

    private final String task;
    private final long total;
    private final PrintStream err;
    private final ProgressBar bar;
    private final long startNs = System.nanoTime();
    private long shownNs = startNs;
    private long done;

    private ProgressPrinter(String task, long total, PrintStream err, ProgressBarBuilder builder) {
        this.task = task;
        this.total = total;
        this.err = err;
        this.bar = Terminal.isStderrTerminal()
                ? builder.setTaskName(task).setInitialMax(total).build()
                : null;
    }

    /** Creates a printer to update with {@link #showRecords}. A negative total means unknown. */
    public static ProgressPrinter ofRecords(String task, long total, PrintStream err) {
        return new ProgressPrinter(
                task,
                total,
                err,
                new ProgressBarBuilder()
                        .setUnit(" records", 1)
                        .setStyle(ProgressBarStyle.UNICODE_BLOCK)
                        .showSpeed());
    }

    /** Creates a printer to update with {@link #step}. */
    public static ProgressPrinter ofSteps(String task, long total, PrintStream err) {
        return new ProgressPrinter(
                task,
                total,
                err,
                new ProgressBarBuilder()
                        .setStyle(ProgressBarStyle.ASCII)
                        .setUpdateIntervalMillis(100)
                        .showSpeed());
    }

    /** Creates a printer of byte counts, to update with {@link #show}. */
    public static ProgressPrinter ofBytes(String task, long total, PrintStream err) {
        return new ProgressPrinter(task, total, err, new ProgressBarBuilder().setUnit(" MiB", 1 << 20));
    }

    /** Creates a printer of partition counts, to update with {@link #show}. */
    public static ProgressPrinter ofPartitions(String task, long total, PrintStream err) {
        return new ProgressPrinter(task, total, err, new ProgressBarBuilder());
    }

    /** Returns whether it is time to call {@link #showRecords}. This check is cheap enough to make for each record. */
    public boolean isDue(long nowNs) {
        return nowNs - shownNs >= (bar == null ? RATE_LINE_NS : BAR_NS);
    }

    /** Shows how many records are done; a line has their rate since the line before. */
    public void showRecords(long records, long nowNs) {
        double rate = (records - done) * 1e9 / Math.max(1, nowNs - shownNs);
        String part = total < 0
                ? String.format(Locale.ROOT, "%,d records", records)
                : String.format(
                        Locale.ROOT, "%,d of %,d records (%d %%)", records, total, records * 100 / Math.max(1, total));
        show(
                records,
                total,
                "",
                String.format(
                        Locale.ROOT,
                        "%s: %s after %.0f s, %,.0f records/s",
                        task,
                        part,
                        (nowNs - startNs) / 1e9,
                        rate));
        shownNs = nowNs;
        done = records;
    }

    /** Counts one finished step. Without a terminal, it prints a line at each quarter. Any thread may call it. */
    public synchronized void step() {
        done++;
        boolean isQuarter = done * STEP_LINES / total != (done - 1) * STEP_LINES / total;
        show(done, total, "", isQuarter ? "  " + task + " " + done + " of " + total : null);
    }

    /**
     * Moves the bar, or prints the line.
     *
     * @param note stands beside the bar
     * @param line null for none this time
     */
    public void show(long count, long newTotal, String note, String line) {
        if (bar != null) {
            bar.maxHint(newTotal).stepTo(count).setExtraMessage(note);
        } else if (line != null) {
            err.println(line);
        }
    }

    @Override
    public void close() {
        if (bar != null) {
            bar.close();
        }
    }
}
