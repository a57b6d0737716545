package io.lograft.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.schema.format.SchemaFormat;
import java.io.InputStream;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table that a released version wrote continues with the names and types of its columns. */
class ReleasedTableTest {
    private static final String FOLDER = "/released/";

    private final TableRig rig = new TableRig();

    @ParameterizedTest
    @ValueSource(strings = {"0.5.0", "0.6.0", "0.7.0"})
    @Tag("slow")
    void theSameRecordsBecomeTheSameRows(String version) throws Exception {
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream(FOLDER + version + "/table.zip"))) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                rig.lake.create("file:///lake/" + file.getName(), zip.readAllBytes());
            }
        }
        List<Types.NestedField> columns = rig.lake.table().schema().columns();
        int count = rig.lake.rows().size();
        rig.offset = count;

        writeRecords();

        List<String> rows = rig.rows();
        assertThat(rows.subList(0, count)).hasSize(8).noneMatch(row -> row.contains("_error"));
        assertThat(rows.subList(count, rows.size())).isEqualTo(rows.subList(0, count));
        // A table of 0.5.0 gains the column _message_type.
        assertThat(rig.lake.table().schema().columns())
                .filteredOn(column -> columns.contains(column) || !column.name().equals("_message_type"))
                .isEqualTo(columns);
        assertThat(rig.lake.table().properties()).containsEntry("write.metadata.delete-after-commit.enabled", "true");
    }

    private void writeRecords() throws Exception {
        try (InputStream in = getClass().getResourceAsStream(FOLDER + "records.txt")) {
            for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
                String[] parts = line.split(" ", 2);
                switch (parts[0]) {
                    case "#" -> {}
                    case "plain" -> rig.plain(parts[1]).commit();
                    case "value" -> rig.value(parts[1]);
                    default -> rig.schema(SchemaFormat.valueOf(parts[0]), parts[1]);
                }
            }
        }
    }
}
