package io.lograft.cli;

import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/** How far a piece of work is: a bar if a person watches, else a line now and then. For one thread at a time. */
public final class Progress implements AutoCloseable {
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

    private Progress(String task, long total, PrintStream err, ProgressBarBuilder look) {
        this.task = task;
        this.total = total;
        this.err = err;
        this.bar = Terminal.isWatched()
                ? look.setTaskName(task).setInitialMax(total).build()
                : null;
    }

    /** For {@link #showRecords}; a total below 0 is not known. */
    public static Progress ofRecords(String task, long total, PrintStream err) {
        return new Progress(
                task,
                total,
                err,
                new ProgressBarBuilder()
                        .setUnit(" records", 1)
                        .setStyle(ProgressBarStyle.UNICODE_BLOCK)
                        .showSpeed());
    }

    /** For {@link #step}. */
    public static Progress ofSteps(String task, long total, PrintStream err) {
        return new Progress(
                task,
                total,
                err,
                new ProgressBarBuilder()
                        .setStyle(ProgressBarStyle.ASCII)
                        .setUpdateIntervalMillis(100)
                        .showSpeed());
    }

    /** For {@link #show}. */
    public static Progress ofBytes(String task, long total, PrintStream err) {
        return new Progress(task, total, err, new ProgressBarBuilder().setUnit(" MiB", 1 << 20));
    }

    /** For {@link #show}. */
    public static Progress ofPartitions(String task, long total, PrintStream err) {
        return new Progress(task, total, err, new ProgressBarBuilder());
    }

    /** True if it is time for {@link #showRecords}. Cheap enough to ask for each record. */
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

    /** One more step is done; there is a line for each quarter. Any thread may call it. */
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
