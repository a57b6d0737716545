package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.table.lake.IcebergTableLayout;
import io.lograft.table.lake.TestLake;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A table that a released version wrote continues, with the names and types of its columns and with the keys of its rows.
 *
 * <p>To add a release, name it in both tests, and run them on that version with {@code -Dlograft.rewrite=true}. That writes the
 * archives which are missing.
 */
class ReleasedTableTest {
    private static final Path FOLDER = Path.of("src/test/resources/released");
    private static final String LAKE = "file:///lake";

    /** The changes that each released upsert table has, commit by commit. Never change them. */
    private static final List<List<Change>> RELEASED_COMMITS = List.of(
            List.of(
                    new Change(0, 10, "c", 1, "Ann", "a"),
                    new Change(0, 11, "c", 2, "Bob", "b"),
                    new Change(0, 12, "c", 3, "Cy", "c"),
                    new Change(0, 13, "c", 4, "Dan", "d"),
                    new Change(0, 14, "c", 5, "Eve", "e"),
                    new Change(0, 15, "c", 6, "Fay", "f"),
                    new Change(1, 16, "c", 7, "Gil", "g")),
            List.of(
                    new Change(0, 20, "u", 1, "Anna", "a"),
                    new Change(0, 21, "u", 2, "Rob", "b1"),
                    new Change(0, 22, "d", 3, null, null)),
            List.of(new Change(0, 30, "u", 2, "Bobby", "b2"), new Change(0, 31, "d", 4, null, null)),
            List.of(new Change(0, 40, "u", 5, "Eva", "e"), new Change(0, 41, "c", 8, "Hal", "h")));

    /** One of Debezium's changes. A deletion has neither a name nor a body. */
    private record Change(int partition, long timeMs, String operation, int id, String name, String body) {}

    @ParameterizedTest
    @ValueSource(strings = {"0.5.0", "0.6.0", "0.7.0", "0.8.0"})
    @Tag("slow")
    void theSameRecordsBecomeTheSameRows(String version) throws Exception {
        Path archive = FOLDER.resolve(version + "/table.zip");
        if (isToBeRecorded(archive)) {
            TableRig writer = new TableRig();
            writeRecords(writer);
            writer.commit();
            pack(writer.lake, archive);
        }
        TableRig rig = new TableRig();
        unpack(archive, rig.lake);
        List<Types.NestedField> columns = rig.lake.table().schema().columns();
        int count = rig.lake.rows().size();
        rig.offset = count;

        writeRecords(rig);

        List<String> rows = rig.rows();
        assertThat(rows.subList(0, count)).hasSize(8).noneMatch(row -> row.contains("_error"));
        // Up to 0.8.0, a Protobuf field had the column of its number.
        assertThat(rows.subList(count, rows.size()))
                .isEqualTo(rows.subList(0, count).stream()
                        .map(row -> row.replace("buyer=bob buyer__string=agent", "buyer=agent customer=bob"))
                        .toList());
        // A table of 0.5.0 also gains the column _message_type.
        assertThat(rig.lake.table().schema().columns())
                .filteredOn(column -> columns.contains(column) || !column.name().matches("customer|_message_type"))
                .isEqualTo(columns);
        assertThat(rig.lake.table().properties()).containsEntry("write.metadata.delete-after-commit.enabled", "true");
    }

    /** Iceberg's format version 2 has files of deleted positions, and version 3 has deletion vectors. */
    @ParameterizedTest
    @CsvSource({"0.8.0, 2", "0.8.0, 3"})
    @Tag("slow")
    void changesFindTheRowsOfAnUpsertTable(String version, String format) throws Exception {
        Path archive = FOLDER.resolve(version + "/upserts-v" + format + ".zip");
        if (isToBeRecorded(archive)) {
            recordUpserts(format, archive);
        }
        UpsertRig topic = new UpsertRig(2);
        RELEASED_COMMITS.forEach(changes -> send(topic, changes));
        unpack(archive, topic.setup.lake);
        List<Types.NestedField> columns = topic.setup.lake.table().schema().columns();

        assertThat(topic.files()).anyMatch(file -> !file.deletes().isEmpty());
        assertThat(topic.storedRows())
                .containsExactly(
                        "id=1 name=Anna body=a",
                        "id=2 name=Bobby body=b2",
                        "id=5 name=Eva body=e",
                        "id=6 name=Fay body=f",
                        "id=7 name=Gil body=g",
                        "id=8 name=Hal body=h");
        assertThat(topic.write(partition -> Integer.MAX_VALUE))
                .as("a commit of records that the table has")
                .isEmpty();

        send(
                topic,
                List.of(
                        new Change(0, 100, "u", 1, "Annie", "a"),
                        new Change(0, 101, "d", 6, null, null),
                        new Change(0, 102, "c", 3, "Cleo", "c2"),
                        new Change(1, 103, "u", 7, "Gilda", "g2"),
                        new Change(1, 104, "c", 9, "Ida", "i"),
                        // These arrive late. They are older than the deletion of one key, and than the row of the
                        // other.
                        new Change(1, 25, "u", 4, "stale", "stale"),
                        new Change(1, 26, "u", 2, "stale", "stale")));

        List<String> rows = List.of(
                "id=1 name=Annie body=a",
                "id=2 name=Bobby body=b2",
                "id=3 name=Cleo body=c2",
                "id=5 name=Eva body=e",
                "id=7 name=Gilda body=g2",
                "id=8 name=Hal body=h",
                "id=9 name=Ida body=i");
        assertThat(topic.rows()).isEqualTo(rows);
        topic.maintain();
        assertThat(topic.storedRows()).as("after the upkeep").isEqualTo(rows);
        assertThat(topic.setup.lake.table().schema().columns()).isEqualTo(columns);
    }

    @Test
    @Tag("slow")
    void theRowsOfVersion080AreUnconfirmedUntilASnapshotReplacesThem() throws Exception {
        UpsertRig topic = new UpsertRig(2);
        RELEASED_COMMITS.forEach(changes -> send(topic, changes));
        unpack(FOLDER.resolve("0.8.0/upserts-v2.zip"), topic.setup.lake);
        topic.review(Optional.empty());
        assertThat(topic.difference())
                .startsWith("6 rows may differ from the source (_change_time_us <= 41000): Lograft 0.8.0");

        for (int id : List.of(1, 2, 5, 6, 7, 8)) {
            String row = DebeziumRecords.row(id, "new", "new");
            byte[] value = DebeziumRecords.envelope(
                    "'snapshot':'incremental'", DebeziumRecords.COLUMNS, "r", null, row, (100 + id) * 1_000L);
            topic.produce(0, 100 + id, DebeziumRecords.key("int64", id), value, List.of());
        }

        assertThat(topic.difference()).isEmpty();
    }

    private static void recordUpserts(String format, Path archive) throws IOException {
        UpsertRig writer = new UpsertRig(2);
        writer.setup.layout = new IcebergTableLayout(Optional.empty(), Map.of("format-version", format));
        for (List<Change> changes : RELEASED_COMMITS) {
            send(writer, changes);
            writer.commit();
        }
        pack(writer.setup.lake, archive);
    }

    private static void send(UpsertRig topic, List<Change> changes) {
        for (Change change : changes) {
            String row = change.name() == null ? null : DebeziumRecords.row(change.id(), change.name(), change.body());
            topic.produce(
                    change.partition(),
                    change.timeMs(),
                    DebeziumRecords.key("int64", change.id()),
                    DebeziumRecords.change(DebeziumRecords.COLUMNS, change.operation(), row, change.timeMs() * 1_000),
                    List.of());
        }
    }

    private static void writeRecords(TableRig rig) throws Exception {
        for (String line : Files.readAllLines(FOLDER.resolve("records.txt"))) {
            String[] parts = line.split(" ", 2);
            switch (parts[0]) {
                case "#" -> {}
                case "plain" -> rig.plain(parts[1]).commit();
                case "value" -> rig.value(parts[1]);
                default -> rig.schema(SchemaFormat.valueOf(parts[0]), parts[1]);
            }
        }
    }

    private static boolean isToBeRecorded(Path archive) {
        return Boolean.getBoolean("lograft.rewrite") && !Files.exists(archive);
    }

    private static void pack(TestLake lake, Path archive) throws IOException {
        List<String> names = new ArrayList<>();
        lake.list(LAKE, "", names::add);
        Files.createDirectories(archive.getParent());
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            for (String name : names) {
                zip.putNextEntry(new ZipEntry(name));
                zip.write(lake.read(LAKE + "/" + name).orElseThrow());
            }
        }
    }

    private static void unpack(Path archive, TestLake lake) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                lake.create(LAKE + "/" + file.getName(), zip.readAllBytes());
            }
        }
    }
}
