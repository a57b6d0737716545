package io.lograft.table.lake;

import io.lograft.cli.table.IcebergTableKind;
import io.lograft.table.commit.IcebergCommittedOffsets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.util.StructLikeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the small data files that workers have written to an Iceberg table. It skips files with an earlier
 * partitioning.
 *
 * <p>In a table with upserts it leaves out the deleted rows, and also rewrites each file that has many of those, whichever
 * program wrote it. In other tables, only other programs delete rows, and such files are left to them.
 */
final class IcebergSmallFileMerger {
    private static final Logger LOG = LoggerFactory.getLogger(IcebergSmallFileMerger.class);

    /** The limit for one merge. The table gets no records meanwhile, so the rest waits for the next one. */
    private static final long BYTES_MAX = 256 << 20;

    static final int CANDIDATES_MAX = 20_000;

    /** A partition that has got no file for this long is unlikely to get more. */
    private static final Duration SETTLED_AGE = Duration.ofDays(1);

    private final IcebergTable lake;
    private final Table table;
    private final InstantSource clock;
    private final Semaphore writers;
    private final int candidatesMax;
    private final boolean hasUpserts;
    private boolean hasLeftOut;

    IcebergSmallFileMerger(IcebergTable lake, InstantSource clock, Semaphore writers, int candidatesMax) {
        this.candidatesMax = candidatesMax;
        this.lake = lake;
        this.table = lake.iceberg();
        this.clock = clock;
        this.writers = writers;
        hasUpserts = lake.position().kind() == IcebergTableKind.UPSERT;
    }

    /**
     * Returns true if it has merged files, and the table had more candidates than one merge takes.
     *
     * @param caughtUpTo the files of the keys that were deleted up to this time are removed
     */
    boolean run(Instant caughtUpTo) throws IOException, InterruptedException {
        if (table.currentSnapshot() == null) {
            return false;
        }
        long snapshot = table.currentSnapshot().snapshotId();
        List<FileScanTask> replaced = new ArrayList<>();
        List<DataFile> written = new ArrayList<>();
        long bytes = 0;
        for (List<FileScanTask> group : withRewrites(groups(), caughtUpTo)) {
            if (bytes >= BYTES_MAX) {
                // Small files can wait for the next hour, but deleted rows must not come faster than they go.
                hasLeftOut |= hasUpserts;
                break;
            }
            writers.acquire();
            try {
                written.addAll(rewrite(group));
            } finally {
                writers.release();
            }
            replaced.addAll(group);
            bytes += group.stream().mapToLong(IcebergSmallFileMerger::sizeOf).sum();
        }
        if (!replaced.isEmpty() && written.stream().noneMatch(file -> IcebergTable.isTooOld(file, clock.instant()))) {
            try {
                commit(snapshot, replaced, written);
                return hasLeftOut;
            } catch (ValidationException | CommitFailedException overtaken) {
                LOG.debug("another writer has changed {} during a merge, which is dropped", table.name(), overtaken);
            }
        }
        return false;
    }

    /** Adds a group for each file with many deleted rows that no group has. */
    private List<List<FileScanTask>> withRewrites(List<List<FileScanTask>> groups, Instant caughtUpTo)
            throws IOException {
        if (!hasUpserts) {
            return groups;
        }
        Set<String> grouped = groups.stream()
                .flatMap(List::stream)
                .map(task -> task.file().location())
                .collect(Collectors.toSet());
        List<List<FileScanTask>> all = new ArrayList<>(groups);
        forEachFile(task -> {
            if (needsRewrite(task, caughtUpTo) && !grouped.contains(task.file().location())) {
                if (all.size() < groups.size() + candidatesMax) {
                    all.add(List.of(task));
                } else {
                    hasLeftOut = true;
                }
            }
        });
        return all;
    }

    private static boolean needsRewrite(FileScanTask task, Instant caughtUpTo) {
        DataFile file = task.file();
        return IcebergDataFileName.isOfDeletedKeys(file)
                ? !nameOf(file).written().isAfter(caughtUpTo)
                : IcebergFileMergePolicy.hasManyDeletedRows(IcebergPositionDeletes.countOf(task), file.recordCount());
    }

    /** Returns the small files that may be merged. If there are too many, it takes the partitions that have the most. */
    private List<FileScanTask> candidates() throws IOException {
        List<FileScanTask> files = new ArrayList<>();
        IntStream.Builder partitions = IntStream.builder();
        forEachSmallFile(task -> {
            partitions.add(partitionHashOf(task.file()));
            if (files.size() <= candidatesMax) {
                files.add(task);
            }
        });
        if (files.size() > candidatesMax) {
            files.clear();
            IcebergFileMergePolicy.Choice choice =
                    IcebergFileMergePolicy.fullestPartitions(partitions.build(), candidatesMax);
            hasLeftOut = choice.hasLeftOut();
            forEachSmallFile(task -> {
                if (files.size() < candidatesMax && choice.partitions().contains(partitionHashOf(task.file()))) {
                    files.add(task);
                }
            });
        }
        return files;
    }

    /** Iceberg's own hash is the same for many neighbouring partitions, such as those of hours and buckets. */
    private int partitionHashOf(DataFile file) {
        CRC32C hash = new CRC32C();
        hash.update(table.spec().partitionToPath(file.partition()).getBytes(StandardCharsets.UTF_8));
        return (int) hash.getValue();
    }

    private void forEachSmallFile(Consumer<FileScanTask> action) throws IOException {
        int spec = table.spec().specId();
        forEachFile(task -> {
            DataFile file = task.file();
            if (file.fileSizeInBytes() < IcebergFileMergePolicy.SMALL_BYTES
                    && file.specId() == spec
                    && IcebergDataFileName.of(file.location()).isPresent()
                    && !IcebergDataFileName.isOfDeletedKeys(file)) {
                action.accept(task);
            }
        });
    }

    /** Visits the files whose rows can be copied. */
    private void forEachFile(Consumer<FileScanTask> action) throws IOException {
        try (CloseableIterable<FileScanTask> tasks =
                table.newScan().planWith(IcebergThreadPool.THREADS).planFiles()) {
            for (FileScanTask task : tasks) {
                if (task.file().format() == FileFormat.PARQUET
                        && task.deletes().stream()
                                .allMatch(file -> hasUpserts && IcebergPositionDeletes.isByPosition(file))) {
                    action.accept(task);
                }
            }
        }
    }

    private List<List<FileScanTask>> groups() throws IOException {
        Map<StructLike, List<FileScanTask>> byPartition =
                StructLikeMap.create(table.spec().partitionType());
        for (FileScanTask task : candidates()) {
            byPartition
                    .computeIfAbsent(task.partition(), first -> new ArrayList<>())
                    .add(task);
        }
        List<List<FileScanTask>> groups = new ArrayList<>();
        for (List<FileScanTask> files : byPartition.values()) {
            boolean isSettled =
                    files.stream().allMatch(task -> nameOf(task.file()).isOlderThan(SETTLED_AGE, clock.instant()));
            groups.addAll(IcebergFileMergePolicy.groups(files, IcebergSmallFileMerger::sizeOf, isSettled));
        }
        groups.sort(Comparator.comparingInt(group -> -group.size()));
        return groups;
    }

    private static IcebergDataFileName nameOf(DataFile ofWorker) {
        return IcebergDataFileName.of(ofWorker.location()).orElseThrow();
    }

    private static long sizeOf(FileScanTask task) {
        return task.file().fileSizeInBytes();
    }

    private List<DataFile> rewrite(List<FileScanTask> group) throws IOException {
        // The names begin with the time. Rows in that order keep the ranges of row groups narrow.
        List<FileScanTask> sorted = group.stream()
                .sorted(Comparator.comparing(
                        task -> IcebergDataFileName.lastPartOf(task.file().location())))
                .toList();
        List<DataFile> files = new ArrayList<>();
        BitSet deleted = new BitSet();
        for (FileScanTask task : sorted) {
            PositionDeleteIndex positions = IcebergPositionDeletes.read(lake, task);
            if (positions.cardinality() < task.file().recordCount()) {
                long first = positions.isEmpty() ? 0 : rowsOf(files);
                positions.forEach(position -> deleted.set(Math.toIntExact(first + position)));
                files.add(task.file());
            }
        }
        List<DataFile> written =
                files.isEmpty() ? List.of() : IcebergRowCopier.copy(lake, files, deleted, clock.instant());
        long expected = rowsOf(files) - deleted.cardinality();
        if (rowsOf(written) != expected) {
            throw new IllegalStateException("a merge has made " + rowsOf(written) + " rows of " + expected);
        }
        return written;
    }

    /** The snapshot gets the position too, so that a rollback to it finds one after its parents have expired. */
    private void commit(long snapshot, List<FileScanTask> replaced, List<DataFile> written) throws IOException {
        IcebergCommittedOffsets position = lake.position();
        lake.files().cancelDeletions();
        Transaction change = table.newTransaction();
        RewriteFiles rewrite = IcebergThreadPool.usedBy(change.newRewrite()).validateFromSnapshot(snapshot);
        for (FileScanTask task : replaced) {
            rewrite.deleteFile(task.file());
            IcebergPositionDeletes.ownFilesOf(task).forEach(rewrite::deleteFile);
        }
        written.forEach(rewrite::addFile);
        rewrite.set(IcebergTable.POSITION, position.encoded())
                .validateWith(ancestors -> lake.positionOf(change.table()).equals(position))
                .commit();
        change.commitTransaction();
        lake.files().deleteRequested();
    }

    private static long rowsOf(List<DataFile> files) {
        return files.stream().mapToLong(DataFile::recordCount).sum();
    }
}
