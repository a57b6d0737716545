package io.lograft.table.lake;

import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.commit.ChangeOrder;
import io.lograft.table.commit.TableCommitOffsets;
import io.lograft.table.upsert.NewestChanges;
import io.lograft.table.upsert.RowChange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;

/**
 * One commit to a table that has one row for each key. It finds the rows that a round replaces, deletes them by their
 * positions, and adds the new rows. The table needs no index for that: only the keys are read, one file at a time, and
 * only in the files and row groups whose bounds include a key of the round.
 *
 * <p>A key that has moved can have older records in a partition that is read later, which must not bring its row back.
 * So deleted keys are stored too, in a data file whose rows are all deleted from the start. No query sees them, and the
 * maintenance removes the file once the table has caught up with all partitions.
 */
public final class IcebergRowDelta {
    private final IcebergTable lake;
    private final Table table;
    private final Instant now;

    /** The snapshot that is searched. Positions are valid only in it. Null in a new table. */
    private final Snapshot base;

    private final List<DataFile> addedRows = new ArrayList<>();
    private final List<DeleteFile> addedDeletes = new ArrayList<>();
    private final List<DataFile> removedRows = new ArrayList<>();
    private final List<DeleteFile> removedDeletes = new ArrayList<>();

    /** The deleted positions, after this commit, of the files in which it deletes rows. */
    private final Map<String, PositionDeleteIndex> deletedByUrl = new HashMap<>();

    private long rowCount;
    private long deletedErrorRows;

    public IcebergRowDelta(IcebergTable lake, Instant now) {
        this.lake = lake;
        this.table = lake.iceberg();
        this.now = now;
        base = table.currentSnapshot();
    }

    /**
     * Shows the changes what the table has of their keys, and deletes the rows that they replace. Call it once.
     *
     * @param deletedTimes gets the change time of each deleted row
     */
    public void deleteReplacedRows(NewestChanges changes, LongConsumer deletedTimes) throws IOException {
        if (base == null) {
            return;
        }
        try (CloseableIterable<FileScanTask> tasks = table.newScan()
                .useSnapshot(base.snapshotId())
                .includeColumnStats(List.of(IcebergMetadataColumns.ROW_KEY))
                .planWith(IcebergThreadPool.THREADS)
                .planFiles()) {
            for (FileScanTask task : tasks) {
                rowCount += task.file().recordCount() - IcebergPositionDeletes.countOf(task);
                NavigableSet<ByteBuffer> keys = keysWithinBounds(changes.keys(), task.file());
                if (IcebergDataFileName.isOfDeletedKeys(task.file())) {
                    noteDeletedKeys(task.file(), keys, changes);
                } else if (changes.truncates() || !keys.isEmpty()) {
                    deleteIn(
                            task,
                            changes.truncates() ? Expressions.alwaysTrue() : rangeOf(keys),
                            changes,
                            deletedTimes);
                }
            }
        }
    }

    private NavigableSet<ByteBuffer> keysWithinBounds(NavigableSet<ByteBuffer> keys, DataFile file) {
        int id = table.schema().findField(IcebergMetadataColumns.ROW_KEY).fieldId();
        ByteBuffer lower =
                file.lowerBounds() == null ? null : file.lowerBounds().get(id);
        ByteBuffer upper =
                file.upperBounds() == null ? null : file.upperBounds().get(id);
        return lower == null || upper == null ? keys : keys.subSet(lower, true, upper, true);
    }

    private static Expression rangeOf(NavigableSet<ByteBuffer> keys) {
        return Expressions.and(
                Expressions.greaterThanOrEqual(IcebergMetadataColumns.ROW_KEY, keys.first()),
                Expressions.lessThanOrEqual(IcebergMetadataColumns.ROW_KEY, keys.last()));
    }

    private void noteDeletedKeys(DataFile file, NavigableSet<ByteBuffer> keys, NewestChanges changes)
            throws IOException {
        if (!keys.isEmpty()) {
            try (IcebergKeyReader rows = new IcebergKeyReader(lake, file, rangeOf(keys))) {
                while (rows.next()) {
                    changes.noteDeletedKey(rows.key(), rows.order());
                }
            }
        }
    }

    private void deleteIn(FileScanTask task, Expression rowGroups, NewestChanges changes, LongConsumer deletedTimes)
            throws IOException {
        DataFile file = task.file().copyWithoutStats();
        // Most files that may have a key have none, and their delete files need not be read.
        PositionDeleteIndex deleted = null;
        boolean hasDeleted = false;
        try (IcebergKeyReader rows = new IcebergKeyReader(lake, file, rowGroups)) {
            while (rows.next()) {
                if (!changes.concerns(rows.key())) {
                    continue;
                }
                if (deleted == null) {
                    deleted = IcebergPositionDeletes.read(lake, task);
                }
                if (!deleted.isDeleted(rows.position()) && changes.replaces(rows.key(), rows.order())) {
                    deleted.delete(rows.position());
                    deletedTimes.accept(rows.order().timeUs());
                    deletedErrorRows += rows.hasError() ? 1 : 0;
                    hasDeleted = true;
                }
            }
        }
        if (hasDeleted) {
            deletedByUrl.put(file.location(), deleted);
            rowCount -= deleted.cardinality() - IcebergPositionDeletes.countOf(task);
            removedDeletes.addAll(IcebergPositionDeletes.ownFilesOf(task));
            if (deleted.cardinality() == file.recordCount()) {
                removedRows.add(file);
            } else {
                addedDeletes.add(IcebergPositionDeletes.write(lake, file, deleted, now));
            }
        }
    }

    /** Returns the change times of the stored rows up to this time, without those that this commit deletes. */
    public LongSummaryStatistics timesOfRowsUpTo(long upToUs) throws IOException {
        LongSummaryStatistics times = new LongSummaryStatistics();
        if (base == null) {
            return times;
        }
        Expression old = Expressions.lessThanOrEqual(IcebergMetadataColumns.CHANGE_TIME, upToUs);
        try (CloseableIterable<FileScanTask> tasks = table.newScan()
                .useSnapshot(base.snapshotId())
                .filter(old)
                .planWith(IcebergThreadPool.THREADS)
                .planFiles()) {
            for (FileScanTask task : tasks) {
                PositionDeleteIndex deleted = Objects.requireNonNullElseGet(
                        deletedByUrl.get(task.file().location()), () -> IcebergPositionDeletes.read(lake, task));
                try (IcebergKeyReader rows = new IcebergKeyReader(lake, task.file(), old)) {
                    while (rows.next()) {
                        long timeUs = rows.order().timeUs();
                        if (timeUs != ChangeOrder.NO_TIME && timeUs <= upToUs && !deleted.isDeleted(rows.position())) {
                            times.accept(timeUs);
                        }
                    }
                }
            }
        }
        return times;
    }

    public void addRows(List<DataFile> files) {
        addedRows.addAll(files);
        rowCount += files.stream().mapToLong(DataFile::recordCount).sum();
    }

    public void addDeletedKeys(List<RowChange> deletions) throws IOException {
        IcebergPartitionWriter writer = IcebergPartitionWriter.ofDeletedKeys(table, now);
        GenericRecord row = GenericRecord.create(table.schema());
        row.setField(IcebergMetadataColumns.TOMBSTONE, true);
        for (RowChange deletion : deletions) {
            row.setField(IcebergMetadataColumns.ROW_KEY, deletion.key());
            row.setField(IcebergMetadataColumns.PARTITION, deletion.order().partition());
            row.setField(IcebergMetadataColumns.CHANGE_TIME, deletion.order().timeUs());
            writer.write(row);
        }
        for (DataFile file : writer.finish()) {
            PositionDeleteIndex all = IcebergPositionDeletes.none();
            all.delete(0, file.recordCount());
            addedRows.add(file);
            addedDeletes.add(IcebergPositionDeletes.write(lake, file, all, now));
        }
    }

    /** Returns how many rows the table has after the commit. */
    public long rowCount() {
        return rowCount;
    }

    public long deletedErrorRows() {
        return deletedErrorRows;
    }

    /** Commits as {@link IcebergTable#append} does, but only if no program has made a snapshot since the search. */
    public boolean commit(TableCommitOffsets commit, Instant commitTime) throws IOException {
        if (now.plus(IcebergDataFileName.COMMIT_AGE_MAX).isBefore(commitTime)) {
            return false;
        }
        return lake.commit(commit, commitTime, this::isBase, transaction -> {
            RowDelta delta = transaction.newRowDelta();
            addedRows.forEach(delta::addRows);
            addedDeletes.forEach(delta::addDeletes);
            removedRows.forEach(delta::removeRows);
            removedDeletes.forEach(delta::removeDeletes);
            return base == null ? delta : delta.validateFromSnapshot(base.snapshotId());
        });
    }

    private boolean isBase(Table current) {
        return IcebergTable.snapshotIdOf(current)
                .equals(Optional.ofNullable(base).map(Snapshot::snapshotId));
    }
}
