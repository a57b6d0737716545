package io.lograft.table;

import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.IcebergPartitionWriter;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableLayout;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;

/** Writes the records of one Iceberg commit to Parquet files. Each row is fully decoded before it is written. */
final class IcebergRowWriter {
    /** The statistics of a file's columns stay in memory until the commit, and may take 30 KB. */
    private static final int FILES_WITH_STATISTICS_MAX = 1_000;

    private final IcebergTable table;
    private final IcebergRowBuilder rows;
    private final Instant now;

    private IcebergPartitionWriter writer;
    private long errorRows;

    IcebergRowWriter(IcebergTable table, TableRecordDecoder decoding, Instant now) {
        this.table = table;
        this.rows = new IcebergRowBuilder(table, decoding, this::endFile);
        this.now = now;
    }

    private void endFile() throws IOException {
        if (writer != null) {
            writer.endFile();
        }
    }

    /** Writes and removes all buffered records, and returns the files. */
    List<DataFile> write(IcebergCommitRecordBuffer round, IcebergTableLayout layout) throws IOException {
        rows.requireUsableSetup(round.records());
        return write(round.records(), layout, rows::rowOf);
    }

    /** Writes and removes the records, with the rows that the source makes of them by means of {@link #rows}. */
    List<DataFile> write(
            Deque<IcebergCommitRecordBuffer.Entry> records,
            IcebergTableLayout layout,
            IcebergRecordPartitioner.RowSource source)
            throws IOException {
        IcebergRecordPartitioner.Groups groups = IcebergRecordPartitioner.group(table, layout, records, source);
        records.clear();
        List<DataFile> files = new ArrayList<>();
        for (Map.Entry<PartitionKey, Deque<IcebergCommitRecordBuffer.Entry>> group :
                groups.byPartition().entrySet()) {
            writer = table.writerOf(groups.spec(), group.getKey(), now);
            while (!group.getValue().isEmpty()) {
                Record row = source.rowOf(group.getValue().removeFirst());
                errorRows += row.getField(IcebergMetadataColumns.ERROR) == null ? 0 : 1;
                writer.write(row);
            }
            for (DataFile file : writer.finish()) {
                files.add(files.size() < FILES_WITH_STATISTICS_MAX ? file : withKeyBoundsOnly(file));
            }
        }
        return files;
    }

    /** Without the bounds of its keys, each later upsert would have to read the file. */
    private DataFile withKeyBoundsOnly(DataFile file) {
        Types.NestedField key = table.schema().findField(IcebergMetadataColumns.ROW_KEY);
        return key == null ? file.copyWithoutStats() : file.copyWithStats(Set.of(key.fieldId()));
    }

    IcebergRowBuilder rows() {
        return rows;
    }

    long errorRows() {
        return errorRows;
    }
}
