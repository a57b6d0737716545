package io.lograft.table;

import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.DayPartitionParquetWriter;
import io.lograft.table.lake.IcebergTable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.data.GenericRecord;

/** Writes the records of one Iceberg commit to Parquet files. Each row is fully decoded before it is written. */
final class IcebergRowWriter {
    private final IcebergTable table;
    private final IcebergRowBuilder rows;
    private final Instant now;

    private DayPartitionParquetWriter writer;
    private long errorRows;

    IcebergRowWriter(IcebergTable table, TableRecordDecoder decoding, Instant now) {
        this.table = table;
        this.rows = new IcebergRowBuilder(table, decoding, () -> writer.endFile());
        this.now = now;
    }

    /** Writes and removes all buffered records, and returns the files. */
    List<DataFile> write(IcebergCommitRecordBuffer round) throws IOException {
        rows.requireUsableSetup(
                () -> round.byDay().values().stream().flatMap(Deque::stream).iterator());
        List<DataFile> files = new ArrayList<>();
        for (Map.Entry<Integer, Deque<IcebergCommitRecordBuffer.Entry>> day :
                round.byDay().entrySet()) {
            writer = table.writerOf(day.getKey(), now);
            while (!day.getValue().isEmpty()) {
                GenericRecord row = rows.rowOf(day.getValue().removeFirst());
                errorRows += row.getField(IcebergMetadataColumns.ERROR) == null ? 0 : 1;
                writer.write(row);
            }
            files.addAll(writer.finish());
        }
        return files;
    }

    long errorRows() {
        return errorRows;
    }
}
