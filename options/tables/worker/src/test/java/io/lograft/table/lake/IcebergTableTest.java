package io.lograft.table.lake;

import static io.lograft.table.lake.TestLake.NOW;
import static io.lograft.table.lake.TestLake.appendUpTo;
import static io.lograft.table.lake.TestLake.commitOf;
import static io.lograft.table.lake.TestLake.offsetOf;
import static io.lograft.table.lake.TestLake.rowAt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.table.IcebergTableKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IcebergTableTest {
    private static final String METADATA = TestLake.LOCATION + "/metadata/";

    /** What becomes of the next version that is created. */
    private enum Fault {
        NONE,
        ANSWER_LOST,
        RETRIED,
        REFUSED_ALTHOUGH_MADE
    }

    private Fault fault = Fault.NONE;
    private String unreadable = "";

    private final TestLake lake = new TestLake() {
        @Override
        public boolean create(String url, byte[] content) throws IOException {
            boolean isCreated = super.create(url, content);
            Fault now = url.endsWith(".json") ? fault : Fault.NONE;
            fault = url.endsWith(".json") ? Fault.NONE : fault;
            if (now == Fault.ANSWER_LOST) {
                throw new IOException("no answer");
            }
            unreadable = now == Fault.REFUSED_ALTHOUGH_MADE ? url : unreadable;
            return isCreated && now == Fault.NONE;
        }

        @Override
        public Optional<byte[]> read(String url) throws IOException {
            boolean isHidden = url.equals(unreadable);
            unreadable = isHidden ? "" : unreadable;
            return super.read(url).filter(bytes -> !isHidden);
        }
    };

    @Test
    void theSecondOfTwoWritersIsRefused(@TempDir Path directory) throws IOException {
        String location = "file://" + directory.resolve("größe 1%");
        IcebergTable first = new PathIcebergCatalog(new LocalTableFileStore(), location, IcebergTableKind.APPEND)
                .load(TestLake.ORIGIN);
        IcebergTable second = new PathIcebergCatalog(new LocalTableFileStore(), location, IcebergTableKind.APPEND)
                .load(TestLake.ORIGIN);

        assertThat(appendUpTo(first, 3)).isTrue();
        assertThat(appendUpTo(second, 4)).isFalse();

        assertThat(second.reloadedPosition()).isEqualTo(first.position());
        assertThat(second.rowCount()).isEqualTo(3);
        assertThat(Files.readString(directory.resolve("größe 1%/metadata/version-hint.text")))
                .isEqualTo("2");
    }

    @Test
    void aCommitOfAnotherProgramDoesNotRefuseTheWorker() throws IOException {
        IcebergTable table = lake.load();
        lake.load().iceberg().newAppend().commit();

        assertThat(appendUpTo(table, 2)).isTrue();
    }

    @Test
    void afterALostAnswerTheTableSaysWhereToContinue() throws IOException {
        IcebergTable table = lake.load();
        fault = Fault.ANSWER_LOST;
        assertThatThrownBy(() -> appendUpTo(table, 2)).isInstanceOf(CommitStateUnknownException.class);

        appendUpTo(lake.load(), 3);

        assertThat(lake.offsets()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aStoreThatRetriesFindsItsOwnCommit() throws IOException {
        IcebergTable table = lake.load();
        fault = Fault.RETRIED;

        assertThat(appendUpTo(table, 2)).isTrue();
    }

    /** A proxy before a catalog has repeated the request. */
    @Test
    void aCommitThatSeemsRefusedKeepsItsFiles() throws IOException {
        IcebergTable table = lake.load();
        fault = Fault.REFUSED_ALTHOUGH_MADE;
        assertThat(appendUpTo(table, 2)).isFalse();

        table.reloadedPosition();
        appendUpTo(table, 3);

        assertThat(lake.offsets()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aCommitThatTheCatalogHasConfirmedAndLostIsWrittenAgain() throws IOException {
        PathIcebergCatalog catalog = new PathIcebergCatalog(lake, TestLake.LOCATION, IcebergTableKind.APPEND);
        appendUpTo(catalog.load(TestLake.ORIGIN), 2);
        appendUpTo(catalog.load(TestLake.ORIGIN), 4);
        lake.delete(METADATA + "v3.metadata.json");

        appendUpTo(catalog.load(TestLake.ORIGIN), 5);

        assertThat(lake.offsets()).containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void filesAreRefusedIfTheCatalogHasLostTheirColumn() throws IOException {
        IcebergTable table = lake.load();
        table.iceberg().updateSchema().addColumn("mine", Types.LongType.get()).commit();
        lake.delete(METADATA + "v2.metadata.json");
        lake.load()
                .iceberg()
                .updateSchema()
                .addColumn("other", Types.LongType.get())
                .commit();

        assertThat(appendUpTo(table, 1)).isFalse();
    }

    @Test
    void thePositionFollowsARollbackAndSurvivesAnothersUpkeep() throws IOException {
        appendUpTo(lake.load(), 2);
        appendUpTo(lake.load(), 4);
        Table other = lake.load().iceberg();
        other.manageSnapshots().rollbackTo(other.currentSnapshot().parentId()).commit();
        assertThat(offsetOf(lake.load())).isEqualTo(2);

        appendUpTo(lake.load(), 3);
        other.refresh();
        other.rewriteManifests().clusterBy(file -> 0).commit();
        other.expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();

        assertThat(other.snapshots())
                .singleElement()
                .matches(only -> !only.summary().containsKey(IcebergTable.POSITION));
        assertThat(offsetOf(lake.load())).isEqualTo(3);
    }

    @Test
    void aRollbackToASnapshotWithoutAPositionSkipsNoRecords() throws IOException {
        appendUpTo(lake.load(), 2);
        Table other = lake.load().iceberg();
        other.rewriteManifests().clusterBy(file -> 0).commit();
        other.expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
        long rewritten = other.currentSnapshot().snapshotId();
        appendUpTo(lake.load(), 4);
        other.refresh();
        other.manageSnapshots().rollbackTo(rewritten).commit();

        assertThatThrownBy(() -> lake.load().position()).hasMessageContaining("rolled back");
    }

    @Test
    void aWriterThatHasThrownLeavesNoFile() throws IOException {
        IcebergTable table = lake.load();
        IcebergPartitionWriter writer = TestLake.writerOf(table, NOW);
        writer.write(rowAt(table, 0L));
        assertThatThrownBy(() -> writer.write(rowAt(table, "no number"))).isInstanceOf(RuntimeException.class);

        assertThatThrownBy(writer::finish).hasMessageContaining("incomplete");
        assertThat(lake.files.keySet()).noneMatch(url -> url.endsWith(".parquet"));
    }

    @Test
    void aFileThatCouldBeSweptSoonIsNotCommitted() throws IOException {
        IcebergTable table = lake.load();
        IcebergPartitionWriter writer = TestLake.writerOf(table, NOW);
        writer.write(rowAt(table, 0L));
        List<DataFile> files = writer.finish();

        assertThat(table.append(commitOf(table.position(), 1), files, NOW.plus(Duration.ofHours(25))))
                .isFalse();
    }

    @Test
    void aFrozenWriterThatCreatesADeletedVersionHasNotCommitted() throws IOException {
        IcebergTable rival = lake.load();
        TestLake freezing = new TestLake() {
            @Override
            public boolean create(String url, byte[] content) throws IOException {
                if (url.endsWith("v2.metadata.json")) {
                    for (int count = 0; count < TableProperties.METADATA_PREVIOUS_VERSIONS_MAX_DEFAULT + 2; count++) {
                        rival.iceberg()
                                .updateProperties()
                                .set("count", "" + count)
                                .commit();
                    }
                    files.clear();
                    files.putAll(lake.files);
                    assertThat(files).doesNotContainKey(url);
                }
                return super.create(url, content);
            }
        };
        freezing.files.putAll(lake.files);

        assertThatThrownBy(() -> appendUpTo(freezing.load(), 2)).isInstanceOf(CommitStateUnknownException.class);
        assertThat(offsetOf(freezing.load())).isZero();
    }

    @Test
    void aHintThatACrashHasLeftBehindIsMended() throws IOException {
        appendUpTo(lake.load(), 1);
        lake.files.put(METADATA + "version-hint.text", "1".getBytes(StandardCharsets.UTF_8));

        lake.load();

        assertThat(lake.files.get(METADATA + "version-hint.text")).asString().isEqualTo("2");
    }

    @Test
    void aStoreThatCannotFenceIsRefused() {
        TestLake careless = new TestLake() {
            @Override
            public boolean create(String url, byte[] content) {
                files.put(url, content);
                return true;
            }
        };

        assertThatThrownBy(careless::load).hasMessageContaining("ignores If-None-Match");
    }

    @Test
    void aCopiedTableAndAForeignOneAreLeftAlone() throws IOException {
        BaseTable table = (BaseTable) lake.load().iceberg();
        Map.copyOf(lake.files).forEach((url, bytes) -> lake.files.put(url.replace("orders", "copy"), bytes));
        assertThatThrownBy(() -> new PathIcebergCatalog(lake, "file:///lake/copy", IcebergTableKind.APPEND)
                        .load(TestLake.ORIGIN))
                .hasMessageContaining("cannot be moved");

        table.newAppend()
                .appendFile(DataFiles.builder(table.spec())
                        .withPath("file:///lake/orders/data/of-spark.parquet")
                        .withFileSizeInBytes(1)
                        .withRecordCount(1)
                        .build())
                .commit();
        table.updateProperties().remove(IcebergTable.POSITION).commit();
        assertThatThrownBy(() -> lake.load().position()).hasMessageContaining("no worker has written it");
    }

    @Test
    void compressedMetadataAreReadAndWritten() throws IOException {
        IcebergTable worker = lake.load();
        lake.load()
                .iceberg()
                .updateProperties()
                .set(TableProperties.METADATA_COMPRESSION, "gzip")
                .commit();

        assertThat(appendUpTo(worker, 2)).isTrue();

        assertThat(versions()).containsExactly("v1.metadata.json", "v2.gz.metadata.json", "v3.gz.metadata.json");
        assertThat(lake.offsets()).containsExactly(0L, 1L);
    }

    @Test
    void aVersionThatAnotherWriterHasCompressedIsNotWrittenTwice() throws IOException {
        IcebergPathTableOperations worker = new IcebergPathTableOperations(new IcebergFileIo(lake), TestLake.LOCATION);
        Table owner = lake.load().iceberg();
        TableMetadata base = worker.refresh();
        owner.updateProperties()
                .set(TableProperties.METADATA_COMPRESSION, "gzip")
                .commit();

        assertThatThrownBy(() -> worker.commit(base, base.replaceProperties(Map.of("mine", "1"))))
                .isInstanceOf(CommitStateUnknownException.class);
        assertThat(versions()).containsExactly("v1.metadata.json", "v2.gz.metadata.json");
    }

    @Test
    void theOwnerChoosesHowManyVersionsStay() throws IOException {
        lake.load()
                .iceberg()
                .updateProperties()
                .set(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, "1")
                .set(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "false")
                .commit();
        appendUpTo(lake.load(), 1);
        assertThat(versions()).hasSize(3);

        lake.load()
                .iceberg()
                .updateProperties()
                .remove(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED)
                .commit();

        assertThat(versions()).containsExactly("v3.metadata.json", "v4.metadata.json");
    }

    private List<String> versions() {
        return lake.files.keySet().stream()
                .filter(url -> url.endsWith(".json"))
                .map(IcebergDataFileName::lastPartOf)
                .toList();
    }
}
