package io.lograft.table;

import io.lograft.record.RecordHeader;
import io.lograft.table.column.ColumnMapping;
import io.lograft.table.column.RecordColumns;
import io.lograft.table.column.TableRowCellLimiter;
import io.lograft.table.column.TableValueType;
import io.lograft.table.decode.DecodedTableRow;
import io.lograft.table.decode.TableValueDecoder;
import io.lograft.table.lake.DailyParquetWriter;
import io.lograft.table.lake.IcebergTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.DateTimeUtil;

/**
 * Decodes the records of one Iceberg commit into rows, writes the rows to Parquet files, and adds any columns that the
 * table lacks. Each row is fully decoded before it is written.
 */
final class IcebergRowWriter {
    /** Each column costs memory in every open file. */
    static final int COLUMNS_MAX = 3_000;

    private static final int MAPPINGS_MAX = 1_000;

    private final IcebergTable table;
    private final TableValueDecoder decoding;
    private final Instant now;

    /** The mappings for the table's current schema. Empty for a type that would add too many columns. */
    private final IdentityHashMap<TableValueType.Struct, Optional<ColumnMapping>> mappings = new IdentityHashMap<>();

    private GenericRecord emptyRow;
    private GenericRecord emptyHeader;
    private DailyParquetWriter writer;
    private long errorRows;

    IcebergRowWriter(IcebergTable table, TableValueDecoder decoding, Instant now) {
        this.table = table;
        this.decoding = decoding;
        this.now = now;
        useSchema();
    }

    private void useSchema() {
        Schema schema = table.schema();
        for (Types.NestedField column : RecordColumns.SCHEMA.columns()) {
            if (schema.findField(column.name()) == null) {
                throw new IllegalStateException("the table's column " + column.name() + " was dropped or renamed");
            }
        }
        mappings.clear();
        emptyRow = GenericRecord.create(schema);
        emptyHeader = GenericRecord.create(schema.findType(RecordColumns.HEADERS)
                .asListType()
                .elementType()
                .asStructType());
    }

    /** Writes and removes all buffered records, and returns the files. */
    List<DataFile> write(TableRecordBuffer round) throws IOException {
        decoding.beginRound();
        List<DataFile> files = new ArrayList<>();
        for (Map.Entry<Integer, Deque<TableRecordBuffer.Entry>> day :
                round.byDay().entrySet()) {
            writer = table.writerOf(day.getKey(), now);
            while (!day.getValue().isEmpty()) {
                writer.write(rowOf(day.getValue().removeFirst()));
            }
            files.addAll(writer.finish());
        }
        return files;
    }

    long errorRows() {
        return errorRows;
    }

    private GenericRecord rowOf(TableRecordBuffer.Entry record) throws IOException {
        GenericRecord row = record.value() == null ? emptyRow.copy() : withValue(record);
        row.setField(RecordColumns.PARTITION, record.partition());
        row.setField(RecordColumns.OFFSET, record.offset());
        row.setField(RecordColumns.EPOCH, record.epoch());
        row.setField(
                RecordColumns.TIMESTAMP,
                record.hasTimestamp() ? DateTimeUtil.timestamptzFromMicros(record.timestampMs() * 1_000) : null);
        row.setField(RecordColumns.KEY, wrapped(record.key()));
        row.setField(RecordColumns.HEADERS, headersOf(record));
        row.setField(RecordColumns.TOMBSTONE, record.value() == null);
        return row;
    }

    private GenericRecord withValue(TableRecordBuffer.Entry record) throws IOException {
        TableValueDecoder.Outcome outcome = decoding.decode(record.value(), record.headers());
        GenericRecord row = switch (outcome) {
            case TableValueDecoder.Undecodable bad -> withError(record, bad.reason());
            case TableValueDecoder.Decodable good -> withColumns(record, good.value());
        };
        row.setField(RecordColumns.SCHEMA_ID, outcome.schemaId());
        return row;
    }

    private GenericRecord withColumns(TableRecordBuffer.Entry record, DecodedTableRow value) throws IOException {
        Optional<ColumnMapping> mapping = mappingOf(value.columns());
        if (mapping.isEmpty()) {
            return withError(record, "its schema would give the table more than " + COLUMNS_MAX + " columns");
        }
        try {
            return mapping.get().rowOf(value.fields());
        } catch (TableRowCellLimiter.Exceeded tooLarge) {
            return withError(record, tooLarge.getMessage());
        }
    }

    private GenericRecord withError(TableRecordBuffer.Entry record, String reason) {
        errorRows++;
        GenericRecord row = emptyRow.copy();
        row.setField(RecordColumns.ERROR, reason);
        row.setField(RecordColumns.RAW, wrapped(record.value()));
        return row;
    }

    private Optional<ColumnMapping> mappingOf(TableValueType.Struct shape) throws IOException {
        if (!mappings.containsKey(shape)) {
            Optional<ColumnMapping> mapping = map(shape);
            if (mappings.size() == MAPPINGS_MAX) {
                mappings.clear();
            }
            mappings.put(shape, mapping);
        }
        return mappings.get(shape);
    }

    private Optional<ColumnMapping> map(TableValueType.Struct shape) throws IOException {
        ColumnMapping mapping = new ColumnMapping(table.schema(), shape);
        if (mapping.changes().isEmpty()) {
            return Optional.of(mapping);
        }
        if (table.columnCount() + mapping.addedCount() > COLUMNS_MAX) {
            return Optional.empty();
        }
        writer.endFile();
        table.change(mapping.changes());
        useSchema();
        return Optional.of(new ColumnMapping(table.schema(), shape));
    }

    private List<GenericRecord> headersOf(TableRecordBuffer.Entry record) {
        List<GenericRecord> headers = new ArrayList<>(record.headers().size());
        for (RecordHeader header : record.headers()) {
            GenericRecord pair = emptyHeader.copy();
            pair.set(0, header.key());
            pair.set(1, wrapped(header.value()));
            headers.add(pair);
        }
        return headers;
    }

    private static ByteBuffer wrapped(byte[] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes);
    }
}
