package io.lograft.table.lake;

import java.io.IOException;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.parquet.Parquet;

/** Reads the rows of an Iceberg table's Parquet files, and copies them to new files. It ignores delete files. */
final class IcebergRowCopier {
    private IcebergRowCopier() {}

    /**
     * Copies files of one partition, and returns the new files, which are not committed.
     *
     * @param leftOut the positions of the rows that are not copied, counted through all the files
     */
    static List<DataFile> copy(IcebergTable lake, List<DataFile> files, BitSet leftOut, Instant now)
            throws IOException {
        Table table = lake.iceberg();
        // From format version 3 on, a row keeps its id and the number of the commit that wrote it.
        Schema schema = TableUtil.supportsRowLineage(table)
                ? MetadataColumns.schemaWithRowLineage(table.schema())
                : table.schema();
        DataFile first = files.getFirst();
        IcebergPartitionWriter writer = new IcebergPartitionWriter(
                table, () -> schema, table.specs().get(first.specId()), first.partition(), now);
        long position = 0;
        for (DataFile file : files) {
            try (CloseableIterable<Record> rows = rowsOf(lake, file, schema)) {
                for (Record row : rows) {
                    if (position >= leftOut.length() || !leftOut.get((int) position)) {
                        writer.write(row);
                    }
                    position++;
                }
            }
        }
        return writer.finish();
    }

    static CloseableIterable<Record> rowsOf(IcebergTable lake, DataFile file, Schema columns) {
        return Parquet.read(lake.files().inParts(file))
                .project(columns)
                .createReaderFunc(stored -> GenericParquetReaders.buildReader(columns, stored, lineageOf(file)))
                .build();
    }

    /** What the rows of a file inherit, unless the file stores their lineage. */
    private static Map<Integer, Long> lineageOf(DataFile file) {
        return file.firstRowId() == null
                ? Map.of()
                : Map.of(
                        MetadataColumns.ROW_ID.fieldId(),
                        file.firstRowId(),
                        MetadataColumns.LAST_UPDATED_SEQUENCE_NUMBER.fieldId(),
                        file.dataSequenceNumber());
    }
}
