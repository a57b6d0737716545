package io.lograft.table.lake;

import io.lograft.table.commit.IcebergCommittedOffsets;
import java.io.IOException;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.parquet.Parquet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the small data files that workers have written to an Iceberg table. It skips files from which another program
 * has deleted rows.
 */
final class IcebergSmallFileMerger {
    private static final Logger LOG = LoggerFactory.getLogger(IcebergSmallFileMerger.class);

    /** The limit for one merge. No records are written meanwhile, so the rest waits for the next one. */
    private static final long BYTES_MAX = 256 << 20;

    private static final int CANDIDATES_MAX = 20_000;

    private final IcebergTable lake;
    private final Table table;
    private final InstantSource clock;

    IcebergSmallFileMerger(IcebergTable lake, InstantSource clock) {
        this.lake = lake;
        this.table = lake.iceberg();
        this.clock = clock;
    }

    void run() throws IOException {
        if (table.currentSnapshot() == null) {
            return;
        }
        long snapshot = table.currentSnapshot().snapshotId();
        List<DataFile> replaced = new ArrayList<>();
        List<DataFile> written = new ArrayList<>();
        long bytes = 0;
        for (List<DataFile> group : groups()) {
            if (bytes < BYTES_MAX) {
                written.addAll(rewrite(group));
                replaced.addAll(group);
                bytes += group.stream().mapToLong(DataFile::fileSizeInBytes).sum();
            }
        }
        if (rowsOf(written) != rowsOf(replaced)) {
            throw new IllegalStateException("a merge has made " + rowsOf(written) + " rows of " + rowsOf(replaced));
        }
        if (!replaced.isEmpty() && written.stream().noneMatch(file -> IcebergTable.isTooOld(file, clock.instant()))) {
            try {
                commit(snapshot, replaced, written);
            } catch (ValidationException | CommitFailedException overtaken) {
                LOG.debug("another writer has changed {} during a merge, which is dropped", table.name(), overtaken);
            }
        }
    }

    private List<List<DataFile>> groups() throws IOException {
        int spec = lake.byDay().specId();
        Map<Integer, List<DataFile>> byDay = new HashMap<>();
        int count = 0;
        try (CloseableIterable<FileScanTask> tasks = table.newScan().planFiles()) {
            for (FileScanTask task : tasks) {
                DataFile file = task.file();
                if (file.fileSizeInBytes() < IcebergFileMergePolicy.SMALL_BYTES
                        && file.specId() == spec
                        && task.deletes().isEmpty()
                        && IcebergDataFileName.of(file.location()).isPresent()
                        && count++ < CANDIDATES_MAX) {
                    byDay.computeIfAbsent(dayOf(file), first -> new ArrayList<>())
                            .add(file);
                }
            }
        }
        Integer today =
                (int) LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC).toEpochDay();
        List<List<DataFile>> groups = new ArrayList<>();
        byDay.forEach((day, files) -> groups.addAll(
                IcebergFileMergePolicy.groups(files, DataFile::fileSizeInBytes, !Objects.equals(day, today))));
        groups.sort(Comparator.comparingInt(group -> -group.size()));
        return groups;
    }

    private List<DataFile> rewrite(List<DataFile> group) throws IOException {
        Schema schema = table.schema();
        DayPartitionParquetWriter writer = lake.writerOf(dayOf(group.getFirst()), clock.instant());
        // The names begin with the time. Rows in that order keep the ranges of row groups narrow.
        for (String url : group.stream().map(DataFile::location).sorted().toList()) {
            try (CloseableIterable<Record> rows = Parquet.read(table.io().newInputFile(url))
                    .project(schema)
                    .createReaderFunc(stored -> GenericParquetReaders.buildReader(schema, stored))
                    .build()) {
                for (Record row : rows) {
                    writer.write(row);
                }
            }
        }
        return writer.finish();
    }

    /** The snapshot gets the position too, so that a rollback to it finds one after its parents have expired. */
    private void commit(long snapshot, List<DataFile> replaced, List<DataFile> written) throws IOException {
        IcebergCommittedOffsets position = lake.position();
        lake.files().cancelDeletions();
        Transaction change = table.newTransaction();
        RewriteFiles rewrite = change.newRewrite().validateFromSnapshot(snapshot);
        replaced.forEach(rewrite::deleteFile);
        written.forEach(rewrite::addFile);
        rewrite.set(IcebergTable.POSITION, position.encoded())
                .validateWith(
                        ancestors -> IcebergTable.positionOf(change.table()).equals(position))
                .commit();
        change.commitTransaction();
        lake.files().deleteRequested();
    }

    private static Integer dayOf(DataFile file) {
        return file.partition().get(0, Integer.class);
    }

    private static long rowsOf(List<DataFile> files) {
        return files.stream().mapToLong(DataFile::recordCount).sum();
    }
}
