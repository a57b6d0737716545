package io.lograft.table.lake;

import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.column.TableColumns;
import io.lograft.table.commit.IcebergCommittedOffsets;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.OverwriteFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;

/**
 * Replaces rows of an Iceberg table that have an error. Each commit swaps some files for copies without those rows, and
 * adds the new rows. If it fails, it can simply run again.
 */
public final class IcebergErrorRowReplacer {
    private static final long COMMIT_BYTES_MAX = 256 << 20;
    private static final int COMMIT_FILES_MAX = 200;

    /** Writes the new rows. */
    public interface Repair {
        /** Returns true if it will write another row for this one. */
        boolean replaces(Record row) throws IOException;

        /** Writes and returns the new rows since the last call. */
        NewRows finish() throws IOException;
    }

    public record NewRows(List<DataFile> files, long errorRows) {}

    /** Files are skipped if they have delete files, or are not in Parquet. */
    public record Result(long replacedRows, long skippedFiles) {}

    private final IcebergTable lake;
    private final Table table;
    private final Repair repair;
    private final InstantSource clock;
    private final Semaphore writers;

    // These describe the next commit.
    private final List<DataFile> removed = new ArrayList<>();
    private final List<DataFile> added = new ArrayList<>();
    private long removedErrors;

    /** It holds one of the {@code writers} permits for one file at a time, so that other tables can commit. */
    public IcebergErrorRowReplacer(IcebergTable lake, Repair repair, InstantSource clock, Semaphore writers) {
        this.lake = lake;
        this.table = lake.iceberg();
        this.repair = repair;
        this.clock = clock;
        this.writers = writers;
    }

    /** Once {@code isStopping} is true, it commits what it has replaced, and leaves the other files. */
    public Result run(BooleanSupplier isStopping) throws IOException, InterruptedException {
        if (table.currentSnapshot() == null) {
            return new Result(0, 0);
        }
        long snapshot = table.currentSnapshot().snapshotId();
        List<DataFile> files = new ArrayList<>();
        long skipped = 0;
        try (CloseableIterable<FileScanTask> tasks = table.newScan()
                .planWith(IcebergThreadPool.THREADS)
                .filter(Expressions.notNull(IcebergMetadataColumns.ERROR))
                .planFiles()) {
            for (FileScanTask task : tasks) {
                if (task.deletes().isEmpty() && task.file().format() == FileFormat.PARQUET) {
                    files.add(task.file().copyWithoutStats());
                } else {
                    skipped++;
                }
            }
        }
        long replaced = 0;
        for (DataFile file : files) {
            if (isStopping.getAsBoolean()) {
                break;
            }
            writers.acquire();
            try {
                reload();
                replaced += replaceIn(file);
            } finally {
                writers.release();
            }
            if (removed.size() == COMMIT_FILES_MAX
                    || removed.stream().mapToLong(DataFile::fileSizeInBytes).sum() >= COMMIT_BYTES_MAX) {
                commit(snapshot);
            }
        }
        if (!removed.isEmpty()) {
            commit(snapshot);
        }
        return new Result(replaced, skipped);
    }

    /** Rows that another worker has appended are no conflict. But the repair builds its rows for the columns it knows. */
    private void reload() throws IOException {
        TableColumns before = lake.columns();
        table.refresh();
        TableColumns after = lake.columns();
        if (!after.schema().sameSchema(before.schema()) || !after.encodedLinks().equals(before.encodedLinks())) {
            throw new IOException("another program has changed the table's columns while rows were decoded again");
        }
    }

    private int replaceIn(DataFile file) throws IOException {
        BitSet replaced = new BitSet();
        int position = 0;
        try (CloseableIterable<Record> rows = IcebergRowCopier.rowsOf(lake, file, table.schema())) {
            for (Record row : rows) {
                replaced.set(position++, row.getField(IcebergMetadataColumns.ERROR) != null && repair.replaces(row));
            }
        }
        if (!replaced.isEmpty()) {
            added.addAll(IcebergRowCopier.copy(lake, List.of(file), replaced, clock.instant()));
            removed.add(file);
            removedErrors += replaced.cardinality();
        }
        return replaced.cardinality();
    }

    private void commit(long snapshot) throws IOException, InterruptedException {
        NewRows rows;
        writers.acquire();
        try {
            rows = repair.finish();
        } finally {
            writers.release();
        }
        added.addAll(rows.files());
        if (rowsOf(added) != rowsOf(removed)) {
            throw new IllegalStateException("decoding again has made " + rowsOf(added) + " rows of " + rowsOf(removed));
        }
        if (added.stream().anyMatch(file -> IcebergTable.isTooOld(file, clock.instant()))) {
            throw new IOException("decoding again has taken too long for one commit");
        }
        reload();
        IcebergCommittedOffsets from = lake.position();
        String to = from.plusErrorRows(rows.errorRows() - removedErrors).encoded();
        lake.files().cancelDeletions();
        Transaction change = table.newTransaction();
        OverwriteFiles overwrite = IcebergThreadPool.usedBy(change.newOverwrite())
                .validateFromSnapshot(snapshot)
                .validateNoConflictingDeletes();
        removed.forEach(overwrite::deleteFile);
        added.forEach(overwrite::addFile);
        overwrite
                .set(IcebergTable.POSITION, to)
                .validateWith(ancestors -> lake.positionOf(change.table()).equals(from))
                .commit();
        change.updateProperties().set(IcebergTable.POSITION, to).commit();
        change.commitTransaction();
        lake.files().deleteRequested();
        removed.clear();
        added.clear();
        removedErrors = 0;
    }

    private static long rowsOf(List<DataFile> files) {
        return files.stream().mapToLong(DataFile::recordCount).sum();
    }
}
