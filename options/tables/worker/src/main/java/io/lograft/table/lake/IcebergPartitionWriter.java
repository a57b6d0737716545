package io.lograft.table.lake;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.types.TypeUtil;

/**
 * Writes the rows of one partition of an Iceberg table to Parquet files, one file at a time.
 *
 * <p>If a write fails, closing the current file would store an unreadable file. So once this writer has thrown, it
 * refuses all further calls. A failed writer needs no cleanup, because its unfinished file is only in memory.
 */
public final class IcebergPartitionWriter {
    /** A file is held in memory until it is complete. */
    static final long FILE_BYTES_MAX = 64 << 20;

    private static final int ROWS_PER_SIZE_CHECK = 16;
    private static final int PAGE_CELLS = 300_000;
    private static final int PAGE_ROWS_MIN = 500;

    private final Table table;
    private final Supplier<Schema> schema;
    private final PartitionSpec spec;
    private final StructLike partition;
    private final Instant now;
    private final List<DataFile> finished = new ArrayList<>();
    private DataWriter<Record> open;
    private String ending = IcebergDataFileName.ROWS_ENDING;
    private long rowCount;
    private boolean isBroken;

    /** Each new file asks for the schema of its rows. */
    IcebergPartitionWriter(
            Table table, Supplier<Schema> schema, PartitionSpec spec, StructLike partition, Instant now) {
        this.table = table;
        this.schema = schema;
        this.spec = spec;
        this.partition = partition;
        this.now = now;
    }

    /** Its rows are never read by a query, so they go to the partition in which all values are null. */
    static IcebergPartitionWriter ofDeletedKeys(Table table, Instant now) {
        IcebergPartitionWriter writer = new IcebergPartitionWriter(
                table,
                table::schema,
                table.spec(),
                new PartitionData(table.spec().partitionType()),
                now);
        writer.ending = IcebergDataFileName.DELETED_KEYS_ENDING;
        return writer;
    }

    /** The row must have the table's present schema. Call {@link #endFile} when that changes. */
    public void write(Record row) throws IOException {
        requireIntact();
        isBroken = true;
        if (open == null) {
            open = begin();
        }
        open.write(row);
        isBroken = false;
        if (++rowCount % ROWS_PER_SIZE_CHECK == 0 && open.length() >= FILE_BYTES_MAX) {
            endFile();
        }
    }

    private DataWriter<Record> begin() throws IOException {
        return Parquet.writeData(new IcebergDataFileName(table.uuid(), now).newFileIn(table, ending))
                .forTable(table)
                .schema(schema.get())
                // These bound the memory, whatever the table's properties say, and also with large rows.
                .set("write.parquet.row-group-size-bytes", Integer.toString(16 << 20))
                .set("write.parquet.row-group-check-min-record-count", "4")
                .set(TableProperties.PARQUET_PAGE_ROW_LIMIT, pageRows())
                .createWriterFunc(GenericParquetWriter::create)
                .withSpec(spec)
                .withPartition(partition)
                .overwrite()
                .build();
    }

    /**
     * Parquet gives up a column's dictionary only at the end of its first page. With the default limit, the pages of a
     * wide table would last for the whole row group, and useless dictionaries would take most of the time.
     */
    private String pageRows() {
        int columns = TypeUtil.indexById(schema.get().asStruct()).size();
        int rows = Math.clamp(PAGE_CELLS / columns, PAGE_ROWS_MIN, TableProperties.PARQUET_PAGE_ROW_LIMIT_DEFAULT);
        return table.properties().getOrDefault(TableProperties.PARQUET_PAGE_ROW_LIMIT, Integer.toString(rows));
    }

    public void endFile() throws IOException {
        requireIntact();
        if (open != null) {
            isBroken = true;
            open.close();
            finished.add(open.toDataFile());
            open = null;
            isBroken = false;
        }
    }

    /** The files, which are stored but not committed. */
    public List<DataFile> finish() throws IOException {
        endFile();
        return List.copyOf(finished);
    }

    private void requireIntact() {
        if (isBroken) {
            throw new IllegalStateException("an earlier write has failed, so the file is incomplete");
        }
    }
}
