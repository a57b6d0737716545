package io.lograft.table;

import io.lograft.cli.ProgressPrinter;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;

/**
 * Prints the progress of the initial copy (backfill) of topics' existing records into Iceberg tables. Owned by: the CLI
 * command's thread.
 */
final class TableBackfillProgress implements AutoCloseable {
    private static final Duration LINE_INTERVAL = Duration.ofSeconds(5);

    private final PrintStream err;

    /** Null while there is no backfill. */
    private ProgressPrinter progress;

    private long lineAtNs;

    TableBackfillProgress(PrintStream err) {
        this.err = err;
    }

    void show(Collection<IcebergTableWriterTask> tasks) {
        long total = tasks.stream().mapToLong(IcebergTableWriterTask::backlog).sum();
        long done = Math.max(
                0,
                total
                        - tasks.stream()
                                .mapToLong(IcebergTableWriterTask::backlogLeft)
                                .sum());
        long nowNs = System.nanoTime();
        if (progress == null && done < total) {
            progress = ProgressPrinter.ofRecords("backfill", total, err);
            lineAtNs = nowNs;
        }
        if (progress == null) {
            return;
        }
        boolean hasLine = done == total || nowNs - lineAtNs >= 0;
        String line = String.format(
                Locale.ROOT, "backfill: %,d of %,d records (%d %%)", done, total, done * 100 / Math.max(1, total));
        progress.show(done, total, "", hasLine ? line : null);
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
        }
    }
}
