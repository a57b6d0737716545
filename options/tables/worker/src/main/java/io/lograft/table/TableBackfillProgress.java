package io.lograft.table;

import io.lograft.cli.ProgressPrinter;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Prints the progress of the initial copy (backfill) of topics' existing records into Iceberg tables. Records that are
 * read again after a failure do not lower it. If a change of the tables would lower the percentage, that is left out
 * until it has caught up. Owned by: the CLI command's thread.
 */
final class TableBackfillProgress implements AutoCloseable {
    private static final Duration LINE_INTERVAL = Duration.ofSeconds(5);

    private final PrintStream err;
    private final LongSupplier clockNs;

    /** Null while there is no backfill. */
    private ProgressPrinter progress;

    private long lineAtNs;

    /** The newest count. */
    private Count reached = Count.NONE;

    /** The count with the highest percentage so far, which the bar shows. */
    private Count peak = Count.NONE;

    private record Count(long done, long total) {
        static final Count NONE = new Count(0, 0);

        long percent() {
            return done * 100 / Math.max(1, total);
        }
    }

    /**
     * The backfill of one table.
     *
     * @param total the offsets that the table lacked at first
     * @param unread those of them that have not been read yet
     * @param isCommitted whether the table has all of them
     */
    record Backlog(long total, long unread, boolean isCommitted) {}

    TableBackfillProgress(PrintStream err, LongSupplier clockNs) {
        this.err = err;
        this.clockNs = clockNs;
    }

    void show(Collection<Backlog> tables) {
        long total = tables.stream().mapToLong(Backlog::total).sum();
        long done =
                Math.max(0, total - tables.stream().mapToLong(Backlog::unread).sum());
        if (done == total && !tables.stream().allMatch(Backlog::isCommitted)) {
            // Decoding, writing and the commit may still fail.
            return;
        }
        long nowNs = clockNs.getAsLong();
        if (progress == null && done < total) {
            progress = ProgressPrinter.ofRecords("backfill", total, err);
            lineAtNs = nowNs;
        }
        if (progress == null) {
            return;
        }
        // A smaller total means that a table has moved to another worker, and its records with it.
        reached = new Count(total < reached.total() ? done : Math.max(done, reached.done()), total);
        boolean isBehind = reached.percent() < peak.percent();
        peak = isBehind ? peak : reached;
        String counts = String.format(Locale.ROOT, "%,d of %,d records", reached.done(), total);
        String line = "backfill: " + counts + (isBehind ? "" : " (" + reached.percent() + " %)");
        boolean hasLine = done == total || nowNs - lineAtNs >= 0;
        progress.show(peak.done(), peak.total(), isBehind ? counts : "", hasLine ? line : null);
        lineAtNs = hasLine ? nowNs + LINE_INTERVAL.toNanos() : lineAtNs;
        if (done == total) {
            close();
        }
    }

    @Override
    public void close() {
        if (progress != null) {
            progress.close();
            progress = null;
            reached = Count.NONE;
            peak = Count.NONE;
        }
    }
}
