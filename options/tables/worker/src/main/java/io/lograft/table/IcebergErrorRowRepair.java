package io.lograft.table;

import io.lograft.record.RecordHeader;
import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.IcebergErrorRowReplacer;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ByteBuffers;

/**
 * Decodes the rows of an Iceberg table that have an error again, for {@code --decode-again}. A row is replaced if its
 * value can be decoded now, and its error is gone or has changed. With {@code --value}, a row stays if it would lose
 * a field, because that option can decode values that have a schema too.
 */
final class IcebergErrorRowRepair implements IcebergErrorRowReplacer.Repair {
    private static final long BUFFER_BYTES_MAX = 16 << 20;

    private final IcebergRowWriter writer;
    private final IcebergTableLayout layout;
    private final boolean keepsFields;
    private final List<DataFile> files = new ArrayList<>();
    private IcebergCommitRecordBuffer buffer = new IcebergCommitRecordBuffer();
    private long earlierErrorRows;

    private IcebergErrorRowRepair(IcebergRowWriter writer, IcebergTableLayout layout, boolean keepsFields) {
        this.keepsFields = keepsFields;
        this.writer = writer;
        this.layout = layout;
    }

    static IcebergErrorRowReplacer.Result run(
            IcebergTable table,
            TableRecordDecoder decoder,
            IcebergTableLayout layout,
            InstantSource clock,
            Semaphore writers,
            BooleanSupplier isStopping)
            throws IOException, InterruptedException {
        IcebergErrorRowRepair repair = new IcebergErrorRowRepair(
                new IcebergRowWriter(table, decoder, clock.instant()), layout, decoder.ignoresSchemaIds());
        return new IcebergErrorRowReplacer(table, repair, clock, writers).run(isStopping);
    }

    @Override
    public boolean replaces(Record row) throws IOException {
        // The table's owner may have erased the bytes.
        if (row.getField(IcebergMetadataColumns.RAW) == null
                && !Objects.equals(row.getField(IcebergMetadataColumns.TOMBSTONE), true)) {
            return false;
        }
        IcebergCommitRecordBuffer.Entry record = recordOf(row);
        Optional<GenericRecord> again = writer.rows().decodedRowOf(record);
        if (again.isEmpty()
                || (keepsFields && losesField(row, again.get()))
                || row.getField(IcebergMetadataColumns.ERROR)
                        .equals(again.get().getField(IcebergMetadataColumns.ERROR))) {
            return false;
        }
        buffer.add(record);
        if (buffer.sizeBytes() >= BUFFER_BYTES_MAX
                || buffer.records().size() >= IcebergRecordPartitioner.PARTITIONS_MAX) {
            flush();
        }
        return true;
    }

    private static boolean losesField(Record before, Record after) {
        return before.struct().fields().stream()
                .map(Types.NestedField::name)
                .filter(name -> IcebergMetadataColumns.SCHEMA.findField(name) == null
                        && !name.equals(IcebergMetadataColumns.KEY_VALUE))
                .anyMatch(name -> before.getField(name) != null && after.getField(name) == null);
    }

    private void flush() throws IOException {
        files.addAll(writer.write(buffer, layout));
        buffer = new IcebergCommitRecordBuffer();
    }

    @Override
    public IcebergErrorRowReplacer.NewRows finish() throws IOException {
        flush();
        IcebergErrorRowReplacer.NewRows rows =
                new IcebergErrorRowReplacer.NewRows(List.copyOf(files), writer.errorRows() - earlierErrorRows);
        files.clear();
        earlierErrorRows = writer.errorRows();
        return rows;
    }

    private static IcebergCommitRecordBuffer.Entry recordOf(Record row) {
        List<RecordHeader> headers = new ArrayList<>();
        if (row.getField(IcebergMetadataColumns.HEADERS) instanceof List<?> pairs) {
            for (Object pair : pairs) {
                headers.add(new RecordHeader((String) ((Record) pair).get(0), bytesOf(((Record) pair).get(1))));
            }
        }
        return new IcebergCommitRecordBuffer.Entry(
                (Integer) row.getField(IcebergMetadataColumns.PARTITION),
                (Long) row.getField(IcebergMetadataColumns.OFFSET),
                (Integer) row.getField(IcebergMetadataColumns.EPOCH),
                row.getField(IcebergMetadataColumns.TIMESTAMP) instanceof OffsetDateTime time
                        ? time.toInstant().toEpochMilli()
                        : -1,
                bytesOf(row.getField(IcebergMetadataColumns.KEY)),
                bytesOf(row.getField(IcebergMetadataColumns.RAW)),
                headers);
    }

    private static byte[] bytesOf(Object column) {
        return ByteBuffers.toByteArray((ByteBuffer) column);
    }
}
