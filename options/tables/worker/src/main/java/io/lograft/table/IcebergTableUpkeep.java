package io.lograft.table;

import io.lograft.cli.table.IcebergExportParameters;
import io.lograft.table.commit.TableSourceOffset;
import io.lograft.table.commit.TableSourceTopicId;
import io.lograft.table.commit.TableSourceTopicState;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.IcebergErrorRowReplacer;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableCatalog;
import io.lograft.table.lake.IcebergTableLayout;
import io.lograft.table.lake.IcebergTableMaintenance;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the work on a table's existing rows between its rounds: the repair of {@code --decode-again} once, and the
 * maintenance at intervals. Both hold the table for long, so they take turns with other tables under
 * {@link TableWorkerMemoryBudget#maintenanceMetadata}. Owned by: the thread of the table's {@link IcebergTableWriterTask}.
 */
final class IcebergTableUpkeep {
    /** The first maintenance comes early, so that a worker that restarts often still performs it. */
    private static final Duration FIRST_MAINTENANCE = Duration.ofMinutes(5);

    /** Maintenance counts a table as at least this large, so that only a few small ones are maintained at once. */
    private static final long MAINTENANCE_BYTES_MIN = 640 << 10;

    /** The same for {@code --decode-again}, which also buffers records. */
    private static final long REPAIR_BYTES_MIN = 2 << 20;

    private final TableWorkerContext setup;
    private final IcebergExportParameters job;
    private final String topic;
    private final TableSourceTopicReader source;
    private final TableRecordDecoder decoding;
    private final IcebergTableLayout layout;
    private final BooleanSupplier isStopping;

    private final TableCatchUpTracker catchUp = new TableCatchUpTracker();

    private boolean isRepairDue;
    private long maintenanceDueNs;
    private String maintenanceFailure = "";

    IcebergTableUpkeep(
            TableWorkerContext setup,
            String topic,
            TableSourceTopicReader source,
            TableRecordDecoder decoding,
            IcebergTableLayout layout,
            BooleanSupplier isStopping) {
        this.setup = setup;
        this.job = setup.job();
        this.topic = topic;
        this.source = source;
        this.decoding = decoding;
        this.layout = layout;
        this.isStopping = isStopping;
        isRepairDue = job.decoding().decodesAgain();
        maintenanceDueNs = System.nanoTime()
                + Math.min(
                        FIRST_MAINTENANCE.toNanos(), setup.maintenanceInterval().toNanos());
    }

    /** Notes where a round begins, and the ends that the topic had at the given time or later. */
    void roundBegins(TableSourceTopicState topicState, Instant time, Map<Integer, TableSourceOffset> stored) {
        catchUp.update(topicState, time, stored);
    }

    /**
     * Returns true if the repair has run, which closes the topic's reader. It does not run while it must wait for that of
     * other tables, or for their maintenance.
     *
     * @param repaired gets the table after the repair, and must not keep it
     */
    boolean repairIfDue(
            IcebergTableCatalog catalog, TableSourceTopicId origin, long metadataBytes, Consumer<IcebergTable> repaired)
            throws IOException, InterruptedException {
        if (!isRepairDue) {
            return false;
        }
        Optional<TableMetadataBudget.Lease> lease = lease(Math.max(metadataBytes, REPAIR_BYTES_MIN));
        if (lease.isEmpty()) {
            return false;
        }
        IcebergErrorRowReplacer.Result result;
        try {
            source.close();
            IcebergTable table = catalog.load(origin);
            result = IcebergErrorRowRepair.run(
                    table,
                    decoding,
                    layout,
                    InstantSource.system(),
                    setup.memory().writers(),
                    isStopping);
            repaired.accept(table);
        } finally {
            lease.get().release();
        }
        isRepairDue = false;
        if (result.skippedFiles() > 0) {
            setup.warnings()
                    .accept(topic + ": --decode-again has replaced " + result.replacedRows() + " rows, and skipped "
                            + result.skippedFiles() + " files that have delete files or are not in Parquet;"
                            + " rewrite those first");
        }
        return true;
    }

    /**
     * Returns true if the maintenance has run, so that {@link #maintenanceFailure} may have changed.
     *
     * @param isAtEnd the table has received its backlog, after which a job with {@code --until-end} maintains it
     */
    boolean maintainIfDue(IcebergTableCatalog catalog, TableSourceTopicId origin, long metadataBytes, boolean isAtEnd)
            throws InterruptedException {
        boolean isDue = System.nanoTime() - maintenanceDueNs >= 0 || (job.isUntilEnd() && isAtEnd);
        if (!isDue || setup.maintenanceInterval().isZero() || isStopping.getAsBoolean()) {
            return false;
        }
        Optional<TableMetadataBudget.Lease> lease = lease(Math.max(metadataBytes, MAINTENANCE_BYTES_MIN));
        if (lease.isEmpty()) {
            return false;
        }
        boolean isBehind = false;
        try {
            // A job has no next round after which it could continue.
            do {
                isBehind = IcebergTableMaintenance.run(
                        catalog.load(origin),
                        InstantSource.system(),
                        setup.memory().writers(),
                        catchUp.caughtUpTo());
            } while (isBehind && job.isUntilEnd() && isAtEnd && !isStopping.getAsBoolean());
            maintenanceFailure = isBehind
                    ? "the table has more files to merge than one upkeep takes; if this lasts, choose a coarser"
                            + " --partition-by or a longer --commit-interval"
                    : "";
        } catch (IOException | RuntimeException failed) {
            maintenanceFailure = "the upkeep has failed, and will be tried again: " + TableFailureFormatter.of(failed);
        } finally {
            lease.get().release();
        }
        maintenanceDueNs =
                System.nanoTime() + (isBehind ? 0 : setup.maintenanceInterval().toNanos());
        return true;
    }

    /** Returns why the last maintenance has failed or fallen behind, for the table's status. Empty if it has not. */
    String maintenanceFailure() {
        return maintenanceFailure;
    }

    /** A job waits for the lease. A service continues with its records, and asks again after the next round. */
    private Optional<TableMetadataBudget.Lease> lease(long bytes) throws InterruptedException {
        TableMetadataBudget budget = setup.memory().maintenanceMetadata();
        return job.isUntilEnd() ? Optional.of(budget.acquire(bytes)) : budget.tryAcquire(bytes);
    }
}
