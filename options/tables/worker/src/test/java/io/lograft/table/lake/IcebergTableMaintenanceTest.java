package io.lograft.table.lake;

import static io.lograft.table.lake.TestLake.NOW;
import static io.lograft.table.lake.TestLake.appendUpTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.DeleteFiles;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.parquet.Parquet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class IcebergTableMaintenanceTest {
    /** Every snapshot and every file of a test is old then. */
    private static final Instant MUCH_LATER = Instant.parse("2200-01-01T00:00:00Z");

    private static final String DATA = TestLake.LOCATION + "/data/";

    private final TestLake lake = new TestLake();

    @BeforeEach
    void writeThreeFiles() throws Exception {
        for (int end = 1; end <= 3; end++) {
            appendUpTo(lake.load(), end);
        }
    }

    private void upkeepAt(Instant now) throws Exception {
        IcebergTableMaintenance.run(lake.load(), InstantSource.fixed(now), new Semaphore(1), NOW);
    }

    private List<String> stored(String suffix) {
        return lake.files.keySet().stream().filter(url -> url.endsWith(suffix)).toList();
    }

    @Test
    void smallFilesAreMergedAndDeletedOnlyAfterTheirSnapshots() throws Exception {
        upkeepAt(NOW.plus(Duration.ofDays(4)));
        assertThat(lake.dataFiles()).hasSize(1);
        assertThat(stored(".parquet")).hasSize(4);
        int manifests = stored(".avro").size();

        upkeepAt(MUCH_LATER);

        assertThat(stored(".parquet")).hasSize(1);
        assertThat(stored(".avro")).hasSizeLessThan(manifests);
        assertThat(lake.load().iceberg().snapshots())
                .singleElement()
                .matches(merge -> merge.summary().containsKey(IcebergTable.POSITION));
        appendUpTo(lake.load(), 4);
        assertThat(lake.offsets()).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void aSnapshotThatHasJustBeenReplacedStaysForRunningQueries() {
        long lastWeekMs = NOW.minus(Duration.ofDays(7)).toEpochMilli();
        List<IcebergSnapshotExpiry.Entry> snapshots = Stream.of(lastWeekMs - 1, lastWeekMs, NOW.toEpochMilli())
                .map(timeMs -> new IcebergSnapshotExpiry.Entry(timeMs, 1))
                .toList();

        assertThat(IcebergSnapshotExpiry.keptFromMs(snapshots, NOW, IcebergSnapshotExpiry.USUAL_AGE))
                .isEqualTo(lastWeekMs);
        assertThat(IcebergSnapshotExpiry.keptFromMs(
                        snapshots, NOW.plus(Duration.ofHours(2)), IcebergSnapshotExpiry.USUAL_AGE))
                .isGreaterThan(lastWeekMs);
    }

    @Test
    void aChosenAgeAlsoKeepsTheSnapshotThatHasJustBeenReplaced() {
        long lastWeekMs = NOW.minus(Duration.ofDays(7)).toEpochMilli();
        List<IcebergSnapshotExpiry.Entry> snapshots = Stream.of(lastWeekMs - 1, lastWeekMs, NOW.toEpochMilli())
                .map(timeMs -> new IcebergSnapshotExpiry.Entry(timeMs, 1))
                .toList();

        assertThat(IcebergSnapshotExpiry.keptFromMs(snapshots, NOW, Duration.ofDays(2)))
                .isEqualTo(lastWeekMs);
        assertThat(IcebergSnapshotExpiry.keptFromMs(snapshots, NOW, Duration.ofDays(9)))
                .isEqualTo(NOW.minus(Duration.ofDays(9)).toEpochMilli());
        assertThat(IcebergSnapshotExpiry.keptFromMs(snapshots, NOW, Duration.ofMillis(1)))
                .isEqualTo(NOW.toEpochMilli() - 1);
    }

    @Test
    void aWriterThatSleptThroughTheUpkeepIsStillRefused() throws Exception {
        IcebergTable sleeper = lake.load();
        appendUpTo(lake.load(), 4);
        upkeepAt(NOW);
        lake.load().iceberg().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();

        assertThat(appendUpTo(sleeper, 4)).isFalse();
    }

    @Test
    void theSecondOfTwoMergesIsRefused() throws Exception {
        IcebergTable rival = lake.load();
        upkeepAt(NOW);

        IcebergTableMaintenance.run(rival, InstantSource.fixed(NOW), new Semaphore(1), NOW);

        assertThat(lake.dataFiles()).hasSize(1);
        assertThat(lake.offsets()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aFileFromWhichRowsWereDeletedIsNotMerged() throws Exception {
        Table table = lake.load().iceberg();
        DataFile file = lake.dataFiles().getFirst();
        table.newRowDelta()
                .addDeletes(FileMetadata.deleteFileBuilder(table.spec())
                        .ofPositionDeletes()
                        .withPath(DATA + "deletes.parquet")
                        .withPartition(file.partition())
                        .withReferencedDataFile(file.location())
                        .withFileSizeInBytes(1)
                        .withRecordCount(1)
                        .build())
                .commit();

        upkeepAt(NOW.plus(Duration.ofDays(2)));

        assertThat(lake.dataFiles()).hasSize(2).map(DataFile::location).contains(file.location());
    }

    @Test
    void onlyOldOrphansOfThisTableAreDeleted() throws Exception {
        UUID id = lake.load().iceberg().uuid();
        String orphan = DATA + new IcebergDataFileName(id, NOW).unique(".parquet");
        List<String> kept = List.of(
                DATA + new IcebergDataFileName(id, MUCH_LATER.minus(Duration.ofDays(2))).unique(".parquet"),
                DATA + new IcebergDataFileName(new UUID(1, 2), NOW).unique(".parquet"),
                DATA + "00000-0-of-spark.parquet");
        kept.forEach(url -> lake.files.put(url, new byte[1]));
        lake.files.put(orphan, new byte[1]);

        upkeepAt(MUCH_LATER);

        assertThat(stored(".parquet")).containsAll(kept).doesNotContain(orphan);
    }

    @Test
    void aTagAndTheTablesPropertyKeepFiles() throws Exception {
        Table table = lake.load().iceberg();
        table.manageSnapshots()
                .createTag("audit", table.currentSnapshot().parentId())
                .commit();
        table.updateProperties().set(TableProperties.GC_ENABLED, "false").commit();
        upkeepAt(MUCH_LATER);
        assertThat(stored(".parquet")).hasSize(4);

        lake.load()
                .iceberg()
                .updateProperties()
                .remove(TableProperties.GC_ENABLED)
                .commit();
        upkeepAt(MUCH_LATER);

        assertThat(stored(".parquet")).hasSize(3);
    }

    @Test
    void nothingIsSweptIfAManifestCannotBeRead() throws Exception {
        lake.delete(stored("-m0.avro").getFirst());

        assertThatThrownBy(() -> new IcebergOrphanFileCleaner(lake.load()).run(MUCH_LATER))
                .hasMessageContaining("is missing");
        assertThat(stored(".parquet")).hasSize(3);
    }

    @Test
    void whileAPartitionGrowsALargeFileWaitsForAsManyBytes() {
        assertThat(IcebergFileMergePolicy.groups(List.of(100L, 1L, 2L, 2L), size -> size, false))
                .containsExactly(List.of(1L, 2L, 2L));
        assertThat(IcebergFileMergePolicy.groups(List.of(100L, 1L), size -> size, false))
                .isEmpty();
        assertThat(IcebergFileMergePolicy.groups(List.of(100L, 1L), size -> size, true))
                .containsExactly(List.of(1L, 100L));
        long large = 15 << 20;
        assertThat(IcebergFileMergePolicy.groups(List.of(large, large, large, large), size -> size, true))
                .containsExactly(List.of(large, large, large));
    }

    /** Replaces all files by one of another program. */
    private String overwriteAsOwner(String name) throws Exception {
        Table table = lake.load().iceberg();
        lake.files.put(DATA + name, new byte[1]);
        table.newOverwrite()
                .overwriteByRowFilter(Expressions.alwaysTrue())
                .addFile(DataFiles.builder(table.spec())
                        .withPath(DATA + name)
                        .withFileSizeInBytes(1)
                        .withRecordCount(1)
                        .build())
                .commit();
        return DATA + name;
    }

    @Test
    void rowsThatAnotherProgramHasErasedGoWithTheLastSnapshotThatHasThem() throws Exception {
        overwriteAsOwner("first.parquet");
        String last = overwriteAsOwner("second.parquet");

        IcebergSnapshotExpiry.run(lake.load(), MUCH_LATER);

        assertThat(stored(".parquet")).containsExactly(last);
        Table table = lake.load().iceberg();
        assertThat(stored(".avro"))
                .hasSize(1 + table.currentSnapshot().allManifests(table.io()).size());
    }

    @Test
    void moreFilesThanFitInMemoryAreDeletedInPasses() throws Exception {
        Table table = lake.load().iceberg();
        String kept = lake.dataFiles().getFirst().location();
        table.rewriteManifests().clusterBy(file -> 0).commit();
        DeleteFiles deletion = table.newDelete();
        lake.dataFiles().stream().filter(file -> !file.location().equals(kept)).forEach(deletion::deleteFile);
        deletion.commit();

        IcebergSnapshotExpiry.run(lake.load(), MUCH_LATER, 1);

        assertThat(stored(".parquet")).containsExactly(kept);
        assertThat(lake.offsets()).hasSize(1);
    }

    @Test
    void aLostAnswerAndAFileThatCannotBeDeletedLeaveNoOtherFile() throws Exception {
        String stuck = lake.dataFiles().getFirst().location();
        String last = overwriteAsOwner("last.parquet");
        IcebergTable loaded = lake.load();
        lake.isReadOnly = url -> url.equals(stuck) || url.endsWith("version-hint.text");

        assertThatThrownBy(() -> IcebergSnapshotExpiry.run(loaded, MUCH_LATER)).hasRootCauseMessage("read-only");

        assertThat(stored(".parquet")).containsExactlyInAnyOrder(stuck, last);
        Table table = loaded.iceberg();
        assertThat(stored(".avro"))
                .hasSize(1 + table.currentSnapshot().allManifests(table.io()).size());
    }

    @Test
    void aMergeThatLeavesFilesOutAsksForAnother() throws Exception {
        InstantSource clock = InstantSource.fixed(NOW.plus(Duration.ofDays(2)));

        assertThat(new IcebergSmallFileMerger(lake.load(), clock, new Semaphore(1), 2).run(NOW))
                .isTrue();
        assertThat(lake.dataFiles()).hasSize(2);
    }

    @Test
    void theFullestPartitionsAreMergedFirstAndSingleFilesDoNotCount() {
        int[] partitions = {1, 2, 3, 4, 4, -5, -5, -5, 6};

        assertThat(IcebergFileMergePolicy.fullestPartitions(IntStream.of(partitions), 4))
                .isEqualTo(new IcebergFileMergePolicy.Choice(Set.of(-5), true));
        assertThat(IcebergFileMergePolicy.fullestPartitions(IntStream.of(partitions), 5))
                .isEqualTo(new IcebergFileMergePolicy.Choice(Set.of(-5, 4), false));
    }

    @Test
    void aFileThatWasAddedAgainStays() throws Exception {
        String first = overwriteAsOwner("first.parquet");
        overwriteAsOwner("second.parquet");
        overwriteAsOwner("first.parquet");
        lake.load()
                .iceberg()
                .updateProperties()
                .set(TableProperties.MIN_SNAPSHOTS_TO_KEEP, "2")
                .commit();

        IcebergSnapshotExpiry.run(lake.load(), MUCH_LATER);

        assertThat(stored(".parquet")).hasSize(2).contains(first);
    }

    @Test
    void theFilesOfTaggedSnapshotsStayAlsoIfTheirParentsDo() throws Exception {
        Table table = lake.load().iceberg();
        long second = table.currentSnapshot().parentId();
        table.manageSnapshots()
                .createTag("first", table.snapshot(second).parentId())
                .createTag("second", second)
                .commit();
        overwriteAsOwner("all.parquet");

        IcebergSnapshotExpiry.run(lake.load(), MUCH_LATER);

        assertThat(stored(".parquet")).hasSize(3);
    }

    @Test
    void nothingExpiresIfASnapshotThatStaysCannotBeRead() throws Exception {
        lake.delete(lake.load().iceberg().currentSnapshot().manifestListLocation());
        List<String> before = stored("");

        assertThatThrownBy(() -> IcebergSnapshotExpiry.run(lake.load(), MUCH_LATER))
                .hasMessageContaining("is missing");
        assertThat(stored("")).isEqualTo(before);
    }

    @Test
    void mergedFilesAndOrphansAreDeletedInTheOwnersDataFolder() throws Exception {
        Table table = lake.load().iceberg();
        table.updateProperties()
                .set(TableProperties.WRITE_DATA_LOCATION, "file:///other")
                .commit();
        lake.files.put("file:///other/" + new IcebergDataFileName(table.uuid(), NOW).unique(".parquet"), new byte[1]);
        appendUpTo(lake.load(), 4);

        upkeepAt(MUCH_LATER);

        assertThat(stored(".parquet")).singleElement().asString().startsWith("file:///other/");
        assertThat(lake.offsets()).hasSize(4);
    }

    @Test
    void onlyAMergeNeedsAPermitToWrite() throws Exception {
        upkeepAt(NOW);
        Semaphore taken = new Semaphore(0) {
            private static final long serialVersionUID = 1;

            @Override
            public void acquire() {
                throw new AssertionError("another table's commit would wait");
            }
        };

        IcebergTableMaintenance.run(lake.load(), InstantSource.fixed(MUCH_LATER), taken, NOW);

        assertThat(stored(".parquet")).hasSize(1);
    }

    @Test
    void aMergeInFormatThreeKeepsTheLineageOfRows() throws Exception {
        lake.load()
                .iceberg()
                .updateProperties()
                .set(TableProperties.FORMAT_VERSION, "3")
                .commit();
        appendUpTo(lake.load(), 5);
        List<String> before = new ArrayList<>();
        for (DataFile file : lake.dataFiles()) {
            for (int row = 0; row < file.recordCount(); row++) {
                before.add((file.firstRowId() + row) + " of commit " + file.dataSequenceNumber());
            }
        }

        upkeepAt(MUCH_LATER);

        assertThat(lake.dataFiles()).hasSize(1);
        Schema lineage = MetadataColumns.schemaWithRowLineage(new Schema());
        // A reader finds the stored values in place of these.
        Map<Integer, Long> inherited = Map.of(
                MetadataColumns.ROW_ID.fieldId(),
                1_000L,
                MetadataColumns.LAST_UPDATED_SEQUENCE_NUMBER.fieldId(),
                1_000L);
        try (CloseableIterable<Record> rows = Parquet.read(lake.load()
                        .iceberg()
                        .io()
                        .newInputFile(lake.dataFiles().getFirst().location()))
                .project(lineage)
                .createReaderFunc(stored -> GenericParquetReaders.buildReader(lineage, stored, inherited))
                .build()) {
            assertThat(rows)
                    .map(row -> row.get(0) + " of commit " + row.get(1))
                    .containsExactlyInAnyOrderElementsOf(before);
        }
    }
}
