package io.lograft.table.lake;

import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.column.UnusableTableException;
import io.lograft.table.commit.ChangeOrder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.parquet.Parquet;

/** Reads what identifies the rows of one data file, also the deleted ones. Rows of other programs may have no key. */
final class IcebergKeyReader implements Closeable {
    // The places of the columns in a row that is read.
    private static final int KEY = 0;
    private static final int PARTITION = 1;
    private static final int TIME = 2;
    private static final int ERROR = 3;
    private static final int POSITION = 4;

    private final CloseableIterable<Record> file;
    private final Iterator<Record> rows;
    private Record row;

    /** It skips the row groups in which no row can match the filter. */
    IcebergKeyReader(IcebergTable lake, DataFile data, Expression filter) {
        if (data.format() != FileFormat.PARQUET) {
            throw new UnusableTableException("the table's file " + data.location()
                    + " is not in Parquet, so its rows cannot be replaced; rewrite it in Parquet");
        }
        Schema all = lake.schema();
        Schema columns = new Schema(
                all.findField(IcebergMetadataColumns.ROW_KEY),
                all.findField(IcebergMetadataColumns.PARTITION),
                all.findField(IcebergMetadataColumns.CHANGE_TIME),
                all.findField(IcebergMetadataColumns.ERROR),
                MetadataColumns.ROW_POSITION);
        file = Parquet.read(lake.files().inParts(data))
                .project(columns)
                .filter(filter)
                .reuseContainers()
                .createReaderFunc(stored -> GenericParquetReaders.buildReader(columns, stored))
                .build();
        rows = file.iterator();
    }

    /** Moves to the next row, or returns false at the end. */
    boolean next() {
        row = rows.hasNext() ? rows.next() : null;
        return row != null;
    }

    /** The buffer is reused for the next row. */
    ByteBuffer key() {
        return (ByteBuffer) row.get(KEY);
    }

    ChangeOrder order() {
        return new ChangeOrder(
                row.get(PARTITION) instanceof Integer partition ? partition : -1,
                row.get(TIME) instanceof Long timeUs ? timeUs : ChangeOrder.NO_TIME);
    }

    boolean hasError() {
        return row.get(ERROR) != null;
    }

    long position() {
        return (Long) row.get(POSITION);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
