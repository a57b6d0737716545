package io.lograft.table;

import org.apache.iceberg.PartitionKey;
import io.lograft.table.lake.IcebergTableLayout;
import io.lograft.record.RecordHeader;
import io.lograft.table.column.IcebergColumnMapping;
import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.column.TableRowCellLimiter;
import io.lograft.table.column.TableValueType;
import io.lograft.table.decode.DecodedTableRow;
import io.lograft.table.decode.TableValueDecoder;
import io.lograft.table.lake.IcebergPartitionWriter;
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

    /** The statistics of a file's columns stay in memory until the commit, and may take 30 KB. */
    private static final int FILES_WITH_STATISTICS_MAX = 1_000;

    private static final int MAPPINGS_MAX = 1_000;

    private final IcebergTable table;
    private final TableValueDecoder decoding;
    private final Instant now;

    /** The mappings for the table's current schema. Empty for a type that would add too many columns. */
    private final IdentityHashMap<TableValueType.Struct, Optional<IcebergColumnMapping>> mappings =
            new IdentityHashMap<>();

    private GenericRecord emptyRow;
    private GenericRecord emptyHeader;
    private IcebergPartitionWriter writer;
    private long errorRows;

    IcebergRowWriter(IcebergTable table, TableValueDecoder decoding, Instant now) {
        this.table = table;
        this.decoding = decoding;
        this.now = now;
        useSchema();
    }

    private void useSchema() {
        Schema schema = table.schema();
        for (Types.NestedField column : IcebergMetadataColumns.SCHEMA.columns()) {
            if (schema.findField(column.name()) == null) {
                throw new IllegalStateException("the table's column " + column.name() + " was dropped or renamed");
            }
        }
        mappings.clear();
        emptyRow = GenericRecord.create(schema);
        emptyHeader = GenericRecord.create(schema.findType(IcebergMetadataColumns.HEADERS)
                .asListType()
                .elementType()
                .asStructType());
    }

    /** Writes and removes all buffered records, and returns the files. */
    List<DataFile> write(IcebergCommitRecordBuffer round, IcebergTableLayout layout) throws IOException {
        decoding.beginRound();
        IcebergRecordPartitioner.Groups groups = IcebergRecordPartitioner.group(table, layout, round.records(), this::rowOf);
        round.records().clear();
        // The rows that were decoded only to find their partitions do not count.
        errorRows = 0;
        List<DataFile> files = new ArrayList<>();
        for (Map.Entry<PartitionKey, Deque<IcebergCommitRecordBuffer.Entry>> group :
                groups.byPartition().entrySet()) {
            writer = table.writerOf(groups.spec(), group.getKey(), now);
            while (!group.getValue().isEmpty()) {
                GenericRecord row = rowOf(group.getValue().removeFirst());
                writer.write(row);
            }
            for (DataFile file : writer.finish()) {
                files.add(files.size() < FILES_WITH_STATISTICS_MAX ? file : file.copyWithoutStats());
            }
        }
        return files;
    }

    long errorRows() {
        return errorRows;
    }

    private GenericRecord rowOf(IcebergCommitRecordBuffer.Entry record) throws IOException {
        GenericRecord row = record.value() == null ? emptyRow.copy() : withValue(record);
        row.setField(IcebergMetadataColumns.PARTITION, record.partition());
        row.setField(IcebergMetadataColumns.OFFSET, record.offset());
        row.setField(IcebergMetadataColumns.EPOCH, record.epoch());
        row.setField(
                IcebergMetadataColumns.TIMESTAMP,
                record.hasTimestamp() ? DateTimeUtil.timestamptzFromMicros(record.timestampMs() * 1_000) : null);
        row.setField(IcebergMetadataColumns.KEY, wrapped(record.key()));
        row.setField(IcebergMetadataColumns.HEADERS, headersOf(record));
        row.setField(IcebergMetadataColumns.TOMBSTONE, record.value() == null);
        return row;
    }

    private GenericRecord withValue(IcebergCommitRecordBuffer.Entry record) throws IOException {
        TableValueDecoder.Outcome outcome = decoding.decode(record.value(), record.headers());
        GenericRecord row = switch (outcome) {
            case TableValueDecoder.Undecodable bad -> withError(record, bad.reason());
            case TableValueDecoder.Decodable good -> withColumns(record, good.value());
        };
        row.setField(IcebergMetadataColumns.SCHEMA_ID, outcome.schemaId());
        return row;
    }

    private GenericRecord withColumns(IcebergCommitRecordBuffer.Entry record, DecodedTableRow value)
            throws IOException {
        Optional<IcebergColumnMapping> mapping = mappingOf(value.columns());
        if (mapping.isEmpty()) {
            return withError(record, "its schema would give the table more than " + COLUMNS_MAX + " columns");
        }
        try {
            return mapping.get().rowOf(value.fields());
        } catch (TableRowCellLimiter.Exceeded tooLarge) {
            return withError(record, tooLarge.getMessage());
        }
    }

    private GenericRecord withError(IcebergCommitRecordBuffer.Entry record, String reason) {
        errorRows++;
        GenericRecord row = emptyRow.copy();
        row.setField(IcebergMetadataColumns.ERROR, reason);
        row.setField(IcebergMetadataColumns.RAW, wrapped(record.value()));
        return row;
    }

    private Optional<IcebergColumnMapping> mappingOf(TableValueType.Struct shape) throws IOException {
        if (!mappings.containsKey(shape)) {
            Optional<IcebergColumnMapping> mapping = map(shape);
            if (mappings.size() == MAPPINGS_MAX) {
                mappings.clear();
            }
            mappings.put(shape, mapping);
        }
        return mappings.get(shape);
    }

    private Optional<IcebergColumnMapping> map(TableValueType.Struct shape) throws IOException {
        IcebergColumnMapping mapping = new IcebergColumnMapping(table.schema(), shape);
        if (mapping.changes().isEmpty()) {
            return Optional.of(mapping);
        }
        if (table.columnCount() + mapping.addedCount() > COLUMNS_MAX) {
            return Optional.empty();
        }
        if (writer != null) {
            writer.endFile();
        }
        table.change(mapping.changes());
        useSchema();
        return Optional.of(new IcebergColumnMapping(table.schema(), shape));
    }

    private List<GenericRecord> headersOf(IcebergCommitRecordBuffer.Entry record) {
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
