package io.lograft.table.lake;

import static io.lograft.table.lake.TestLake.NOW;
import static io.lograft.table.lake.TestLake.appendUpTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IcebergTableMaintenanceTest {
    /** Every snapshot and every file of a test is old then. */
    private static final Instant MUCH_LATER = Instant.parse("2200-01-01T00:00:00Z");

    private static final String DATA = TestLake.LOCATION + "/data/";

    private final TestLake lake = new TestLake();

    @BeforeEach
    void writeThreeFiles() throws IOException {
        for (int end = 1; end <= 3; end++) {
            appendUpTo(lake.load(), end);
        }
    }

    private void upkeepAt(Instant now) throws IOException {
        IcebergTableMaintenance.run(lake.load(), InstantSource.fixed(now));
    }

    private List<String> stored(String suffix) {
        return lake.files.keySet().stream().filter(url -> url.endsWith(suffix)).toList();
    }

    @Test
    void smallFilesAreMergedAndDeletedOnlyAfterTheirSnapshots() throws IOException {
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
        List<Long> timesMs = List.of(lastWeekMs - 1, lastWeekMs, NOW.toEpochMilli());

        assertThat(IcebergSnapshotExpiry.keptFromMs(timesMs, NOW)).isEqualTo(lastWeekMs);
        assertThat(IcebergSnapshotExpiry.keptFromMs(timesMs, NOW.plus(Duration.ofHours(2))))
                .isGreaterThan(lastWeekMs);
    }

    @Test
    void aWriterThatSleptThroughTheUpkeepIsStillRefused() throws IOException {
        IcebergTable sleeper = lake.load();
        appendUpTo(lake.load(), 4);
        upkeepAt(NOW);
        lake.load().iceberg().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();

        assertThat(appendUpTo(sleeper, 4)).isFalse();
    }

    @Test
    void theSecondOfTwoMergesIsRefused() throws IOException {
        IcebergTable rival = lake.load();
        upkeepAt(NOW);

        IcebergTableMaintenance.run(rival, InstantSource.fixed(NOW));

        assertThat(lake.dataFiles()).hasSize(1);
        assertThat(lake.offsets()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aFileFromWhichRowsWereDeletedIsNotMerged() throws IOException {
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

        upkeepAt(NOW);

        assertThat(lake.dataFiles()).hasSize(2).map(DataFile::location).contains(file.location());
    }

    @Test
    void onlyOldOrphansOfThisTableAreDeleted() throws IOException {
        UUID id = lake.load().iceberg().uuid();
        String orphan = DATA + new IcebergDataFileName(id, NOW).unique();
        List<String> kept = List.of(
                DATA + new IcebergDataFileName(id, MUCH_LATER.minus(Duration.ofDays(2))).unique(),
                DATA + new IcebergDataFileName(new UUID(1, 2), NOW).unique(),
                DATA + "00000-0-of-spark.parquet");
        kept.forEach(url -> lake.files.put(url, new byte[1]));
        lake.files.put(orphan, new byte[1]);

        upkeepAt(MUCH_LATER);

        assertThat(stored(".parquet")).containsAll(kept).doesNotContain(orphan);
    }

    @Test
    void aTagAndTheTablesPropertyKeepFiles() throws IOException {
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
    void nothingIsSweptIfAManifestCannotBeRead() throws IOException {
        lake.delete(stored("-m0.avro").getFirst());

        assertThatThrownBy(() -> new IcebergOrphanFileCleaner(lake.load()).run(MUCH_LATER))
                .hasMessageContaining("is missing");
        assertThat(stored(".parquet")).hasSize(3);
    }

    @Test
    void whileADayLastsALargeFileWaitsForAsManyBytes() {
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
}
