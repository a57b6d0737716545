package io.lograft.table.lake;

import io.lograft.table.commit.IcebergCommittedOffsets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.util.StructLikeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the small data files that workers have written to an Iceberg table. It skips files from which another program
 * has deleted rows, and files with an earlier partitioning.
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
    private boolean hasLeftOut;

    IcebergSmallFileMerger(IcebergTable lake, InstantSource clock, Semaphore writers, int candidatesMax) {
        this.candidatesMax = candidatesMax;
        this.lake = lake;
        this.table = lake.iceberg();
        this.clock = clock;
        this.writers = writers;
    }

    /** Returns true if it has merged files, and the table had more candidates than one merge takes. */
    boolean run() throws IOException, InterruptedException {
        if (table.currentSnapshot() == null) {
            return false;
        }
        long snapshot = table.currentSnapshot().snapshotId();
        List<DataFile> replaced = new ArrayList<>();
        List<DataFile> written = new ArrayList<>();
        long bytes = 0;
        for (List<DataFile> group : groups()) {
            if (bytes < BYTES_MAX) {
                writers.acquire();
                try {
                    written.addAll(rewrite(group));
                } finally {
                    writers.release();
                }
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
                return hasLeftOut;
            } catch (ValidationException | CommitFailedException overtaken) {
                LOG.debug("another writer has changed {} during a merge, which is dropped", table.name(), overtaken);
            }
        }
        return false;
    }

    /** Returns the small files that may be merged. If there are too many, it takes the partitions that have the most. */
    private List<DataFile> candidates() throws IOException {
        List<DataFile> files = new ArrayList<>();
        IntStream.Builder partitions = IntStream.builder();
        forEachSmallFile(file -> {
            partitions.add(partitionHashOf(file));
            if (files.size() <= candidatesMax) {
                files.add(file);
            }
        });
        if (files.size() > candidatesMax) {
            files.clear();
            IcebergFileMergePolicy.Choice choice =
                    IcebergFileMergePolicy.fullestPartitions(partitions.build(), candidatesMax);
            hasLeftOut = choice.hasLeftOut();
            forEachSmallFile(file -> {
                if (files.size() < candidatesMax && choice.partitions().contains(partitionHashOf(file))) {
                    files.add(file);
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

    private void forEachSmallFile(Consumer<DataFile> action) throws IOException {
        int spec = table.spec().specId();
        try (CloseableIterable<FileScanTask> tasks =
                table.newScan().planWith(IcebergThreadPool.THREADS).planFiles()) {
            for (FileScanTask task : tasks) {
                DataFile file = task.file();
                if (file.fileSizeInBytes() < IcebergFileMergePolicy.SMALL_BYTES
                        && file.specId() == spec
                        && task.deletes().isEmpty()
                        && IcebergDataFileName.of(file.location()).isPresent()) {
                    action.accept(file);
                }
            }
        }
    }

    private List<List<DataFile>> groups() throws IOException {
        Map<StructLike, List<DataFile>> byPartition =
                StructLikeMap.create(table.spec().partitionType());
        for (DataFile file : candidates()) {
            byPartition
                    .computeIfAbsent(file.partition(), first -> new ArrayList<>())
                    .add(file);
        }
        List<List<DataFile>> groups = new ArrayList<>();
        for (List<DataFile> files : byPartition.values()) {
            boolean isSettled = files.stream()
                    .allMatch(file -> IcebergDataFileName.of(file.location())
                            .orElseThrow()
                            .isOlderThan(SETTLED_AGE, clock.instant()));
            groups.addAll(IcebergFileMergePolicy.groups(files, DataFile::fileSizeInBytes, isSettled));
        }
        groups.sort(Comparator.comparingInt(group -> -group.size()));
        return groups;
    }

    private List<DataFile> rewrite(List<DataFile> group) throws IOException {
        // The names begin with the time. Rows in that order keep the ranges of row groups narrow.
        List<DataFile> sorted = group.stream()
                .sorted(Comparator.comparing(each -> IcebergDataFileName.lastPartOf(each.location())))
                .toList();
        return IcebergRowCopier.copy(table, sorted, new BitSet(), clock.instant());
    }

    /** The snapshot gets the position too, so that a rollback to it finds one after its parents have expired. */
    private void commit(long snapshot, List<DataFile> replaced, List<DataFile> written) throws IOException {
        IcebergCommittedOffsets position = lake.position();
        lake.files().cancelDeletions();
        Transaction change = table.newTransaction();
        RewriteFiles rewrite = IcebergThreadPool.usedBy(change.newRewrite()).validateFromSnapshot(snapshot);
        replaced.forEach(rewrite::deleteFile);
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
