package io.lograft.table.lake;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.parquet.Parquet;

/**
 * Writes one day's rows of an Iceberg table, which is partitioned by day, to Parquet files, one file at a time.
 *
 * <p>If a write fails, closing the current file would store an unreadable file. So once this writer has thrown, it
 * refuses all further calls. A failed writer needs no cleanup, because its unfinished file is only in memory.
 */
public final class DayPartitionParquetWriter {
    /** A file is held in memory until it is complete. */
    static final long FILE_BYTES_MAX = 64 << 20;

    private static final int ROWS_PER_SIZE_CHECK = 16;

    private final Table table;
    private final PartitionSpec spec;
    private final PartitionData day;
    private final Instant now;
    private final List<DataFile> finished = new ArrayList<>();
    private DataWriter<Record> open;
    private long rowCount;
    private boolean isBroken;

    /**
     * Creates the writer of one day.
     *
     * @param day days since 1970; null for rows without a timestamp
     */
    DayPartitionParquetWriter(Table table, PartitionSpec spec, Integer day, Instant now) {
        this.table = table;
        this.spec = spec;
        this.day = new PartitionData(spec.partitionType());
        this.day.set(0, day);
        this.now = now;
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
        String url = table.locationProvider().newDataLocation(new IcebergDataFileName(table.uuid(), now).unique());
        return Parquet.writeData(table.io().newOutputFile(url))
                .forTable(table)
                // These bound the memory, whatever the table's properties say, and also with large rows.
                .set("write.parquet.row-group-size-bytes", Integer.toString(16 << 20))
                .set("write.parquet.row-group-check-min-record-count", "4")
                .createWriterFunc(GenericParquetWriter::create)
                .withSpec(spec)
                .withPartition(day)
                .overwrite()
                .build();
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
