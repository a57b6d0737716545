package io.lograft.table;

import io.lograft.cli.table.IcebergTableKind;
import io.lograft.record.RecordHeader;
import io.lograft.table.column.FlawedValue;
import io.lograft.table.column.IcebergColumnMapping;
import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.column.TableColumns;
import io.lograft.table.column.TableRowCellLimiter;
import io.lograft.table.column.TableValueType;
import io.lograft.table.column.UnpairedSurrogates;
import io.lograft.table.column.UnusableTableException;
import io.lograft.table.decode.DecodedTableRow;
import io.lograft.table.decode.DecodingOutcome;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.DateTimeUtil;

/** Turns the records of one round into rows of an Iceberg table, and adds any columns that the table lacks. */
final class IcebergRowBuilder {
    /** Each column costs memory in every open file. */
    static final int COLUMNS_MAX = 3_000;

    private static final int MAPPINGS_MAX = 1_000;

    /** Is called before the table's columns change. Later rows do not fit into a file that is open. */
    interface ColumnListener {
        void beforeChange() throws IOException;
    }

    /** Its message names the cure. */
    static final class UnusableSetup extends IOException {
        private static final long serialVersionUID = 1L;

        UnusableSetup(DecodingOutcome.Undecodable bad) {
            super("no value can be decoded: " + textOf(bad) + "; --accept-undecoded writes rows with errors instead");
        }
    }

    /** The key, the value or the message type, each of which fills its own columns of a row. */
    private static final class Part {
        final String errorPrefix;
        final Function<TableValueType, TableValueType.Struct> columnsOf;

        /** For the table's present columns. Empty for a type that would add too many. */
        final IdentityHashMap<TableValueType, Optional<IcebergColumnMapping>> mappings = new IdentityHashMap<>();

        Part(String errorPrefix, Function<TableValueType, TableValueType.Struct> columnsOf) {
            this.errorPrefix = errorPrefix;
            this.columnsOf = columnsOf;
        }
    }

    private record Filling(Part part, TableValueType shape, Object value) {}

    private final IcebergTable table;
    private final TableRecordDecoder decoder;
    private final ColumnListener listener;
    private final IcebergTableKind kind;
    private final Part keys = new Part("its key: ", IcebergMetadataColumns::keyValue);
    private final Part values = new Part("", IcebergRowBuilder::columnsOfValue);
    private final Part messageTypes = new Part("", shape -> IcebergMetadataColumns.MESSAGE);

    private TableColumns columns;
    private GenericRecord emptyRow;
    private GenericRecord emptyHeader;
    private IcebergPartitionValueChecker partitionValues;
    private int checkedSpecId;

    IcebergRowBuilder(IcebergTable table, TableRecordDecoder decoder, ColumnListener listener) {
        this.table = table;
        this.decoder = decoder;
        this.listener = listener;
        kind = table.position().kind();
        decoder.beginRound();
        useColumns();
    }

    private void useColumns() {
        columns = table.columns();
        for (Types.NestedField column : IcebergTableLayout.firstSchema(kind).columns()) {
            if (columns.schema().findField(column.name()) == null) {
                throw new UnusableTableException("the table's column " + column.name() + " was dropped or renamed");
            }
        }
        for (Types.NestedField column :
                TypeUtil.indexById(columns.schema().asStruct()).values()) {
            // Parquet cannot write an empty group.
            if (column.type() instanceof Types.StructType struct
                    && struct.fields().isEmpty()) {
                throw new UnusableTableException("all fields of the table's column "
                        + columns.schema().findColumnName(column.fieldId()) + " were dropped; drop that column too");
            }
        }
        decoder.useColumns(columns);
        List.of(keys, values, messageTypes).forEach(part -> part.mappings.clear());
        usePartitioning();
        emptyRow = GenericRecord.create(columns.schema());
        emptyHeader = GenericRecord.create(columns.schema()
                .findType(IcebergMetadataColumns.HEADERS)
                .asListType()
                .elementType()
                .asStructType());
    }

    private void usePartitioning() {
        checkedSpecId = table.spec().specId();
        partitionValues = new IcebergPartitionValueChecker(table.spec(), columns.schema());
    }

    /**
     * Throws if these are the table's first values, and a mistake of the setup spoils all of them. Later, such values
     * cannot be told from stray ones, and become rows with errors.
     */
    void requireUsableSetup(Iterable<IcebergCommitRecordBuffer.Entry> records) throws IOException {
        if (decoder.acceptsUndecoded()
                || columns.hasValues()
                || table.position().errorRows() > 0) {
            return;
        }
        DecodingOutcome.Undecodable first = null;
        for (IcebergCommitRecordBuffer.Entry record : records) {
            if (record.value() != null) {
                if (!(decodeValue(record) instanceof DecodingOutcome.Undecodable bad) || bad.cure() == null) {
                    return;
                }
                // Most big-endian longs, such as times, begin like a schema id.
                boolean mayBeLong = bad.schemaId() != null && record.value().length == Long.BYTES;
                first = first == null && !mayBeLong ? bad : first;
            }
        }
        if (first != null) {
            throw new UnusableSetup(first);
        }
    }

    static String textOf(DecodingOutcome.Undecodable bad) {
        return bad.cure() == null ? bad.reason() : bad.reason() + "; " + bad.cure();
    }

    /** Returns the record's row, which has the table's present schema. */
    GenericRecord rowOf(IcebergCommitRecordBuffer.Entry record) throws IOException {
        return rowOf(record, decodeValue(record));
    }

    /** Returns the record's row, or empty if its value cannot be decoded at all. */
    Optional<GenericRecord> decodedRowOf(IcebergCommitRecordBuffer.Entry record) throws IOException {
        DecodingOutcome value = decodeValue(record);
        return value instanceof DecodingOutcome.Undecodable ? Optional.empty() : Optional.of(rowOf(record, value));
    }

    /** Returns null for a tombstone. */
    private DecodingOutcome decodeValue(IcebergCommitRecordBuffer.Entry record) throws IOException {
        return record.value() == null ? null : decoder.decodeValue(record.value(), record.headers());
    }

    /** Returns the record's row with the columns of this value, which is null for a tombstone. */
    GenericRecord rowOf(IcebergCommitRecordBuffer.Entry record, DecodingOutcome value) throws IOException {
        List<Filling> fillings = new ArrayList<>(3);
        List<String> errors = new ArrayList<>();
        switch (decoder.decodeKey(record.key(), record.headers()).orElse(null)) {
            case DecodingOutcome.Decoded key ->
                fillings.add(new Filling(keys, key.row().shape(), key.row().value()));
            case DecodingOutcome.Undecodable bad -> errors.add(keys.errorPrefix + bad.reason());
            case null -> {}
        }
        switch (value) {
            case DecodingOutcome.Decoded decoded -> {
                DecodedTableRow good = decoded.row();
                if (good.messageType() != null) {
                    fillings.add(new Filling(messageTypes, TableValueType.STRING, good.messageType()));
                }
                fillings.add(new Filling(values, good.shape(), good.value()));
            }
            case DecodingOutcome.Undecodable bad ->
                errors.add(bad.cure() == null ? bad.reason() : textOf(bad) + "; then --decode-again repairs this row");
            case null -> {}
        }
        GenericRecord row = filled(fillings, errors);
        if (table.spec().specId() != checkedSpecId) {
            usePartitioning();
        }
        partitionValues.clearMisfits(row, errors);
        setMetadata(row, record);
        row.setField(IcebergMetadataColumns.SCHEMA_ID, value == null ? null : value.schemaId());
        errors.forEach(error -> addError(row, record, error));
        return row;
    }

    /** Returns the ids of the columns of this type's fields, also of dropped ones, and adds those that the table lacks. */
    List<Integer> columnIdsOf(TableValueType shape) throws IOException {
        return mappingOf(new Filling(values, shape, null))
                .map(IcebergColumnMapping::columnIds)
                .orElse(List.of());
    }

    /** Gives new columns to those fields of this type that would find one of these, whether or not it was dropped. */
    void replaceColumns(TableValueType shape, Set<Integer> ids) throws IOException {
        // A field that has had several types may find another of them next.
        while (true) {
            Optional<TableColumns> unlinked = mappingOf(new Filling(values, shape, null))
                    .flatMap(mapping -> mapping.columnIds().stream()
                            .filter(ids::contains)
                            .findFirst()
                            .map(mapping::withoutLinkTo));
            if (unlinked.isEmpty()) {
                return;
            }
            changeTo(unlinked.get());
        }
    }

    /** Gives the names of this type's fields to the columns that they fill, if columns of former types have them. */
    void renameColumnsFor(TableValueType shape) throws IOException {
        Optional<TableColumns> renamed =
                mappingOf(new Filling(values, shape, null)).map(IcebergColumnMapping::withNamesOfFields);
        if (renamed.isPresent() && !renamed.get().equals(columns)) {
            changeTo(renamed.get());
        }
    }

    private static void addError(GenericRecord row, IcebergCommitRecordBuffer.Entry record, String error) {
        Object earlier = row.getField(IcebergMetadataColumns.ERROR);
        row.setField(
                IcebergMetadataColumns.ERROR,
                (earlier == null ? "" : earlier + "; ") + UnpairedSurrogates.replaced(error));
        row.setField(IcebergMetadataColumns.RAW, wrapped(record.value()));
    }

    private GenericRecord filled(List<Filling> fillings, List<String> errors) throws IOException {
        // Each part may change the columns, and the row must have the last of them.
        for (Filling filling : fillings) {
            var unused = mappingOf(filling);
        }
        GenericRecord row = emptyRow.copy();
        for (Filling filling : fillings) {
            Optional<IcebergColumnMapping> mapping = mappingOf(filling);
            String prefix = filling.part().errorPrefix;
            if (mapping.isEmpty()) {
                errors.add(prefix + "its schema would give the table more than " + COLUMNS_MAX + " columns");
                continue;
            }
            try {
                mapping.get().fill(row, fieldsOf(filling, errors), errors);
            } catch (TableRowCellLimiter.Exceeded tooLarge) {
                errors.add(prefix + tooLarge.getMessage());
            }
        }
        return row;
    }

    /** Returns the top-level columns of a value: its fields, or a single column named {@code value}. */
    private static TableValueType.Struct columnsOfValue(TableValueType shape) {
        return structOf(shape).orElseGet(() -> TableColumns.wholeValue(shape));
    }

    private static Optional<TableValueType.Struct> structOf(TableValueType shape) {
        TableValueType plain = shape instanceof TableValueType.Declared declared ? declared.plain() : shape;
        return plain instanceof TableValueType.Struct struct ? Optional.of(struct) : Optional.empty();
    }

    private Object[] fieldsOf(Filling filling, List<String> errors) {
        Optional<TableValueType.Struct> struct =
                filling.part().equals(values) ? structOf(filling.shape()) : Optional.empty();
        Object value = filling.value();
        if (struct.isEmpty()) {
            return new Object[] {value};
        }
        if (value instanceof FlawedValue flawed) {
            errors.add(flawed.reason());
            value = flawed.kept();
        }
        return value == null ? new Object[struct.get().fields().size()] : (Object[]) value;
    }

    private Optional<IcebergColumnMapping> mappingOf(Filling filling) throws IOException {
        Part part = filling.part();
        if (!part.mappings.containsKey(filling.shape())) {
            Optional<IcebergColumnMapping> mapping = map(part.columnsOf.apply(filling.shape()));
            if (part.mappings.size() == MAPPINGS_MAX) {
                part.mappings.clear();
            }
            part.mappings.put(filling.shape(), mapping);
        }
        return part.mappings.get(filling.shape());
    }

    private Optional<IcebergColumnMapping> map(TableValueType.Struct shape) throws IOException {
        IcebergColumnMapping mapping = new IcebergColumnMapping(columns, shape);
        TableColumns needed = mapping.neededColumns();
        if (needed.equals(columns)) {
            return Optional.of(mapping);
        }
        if (needed.lastId() > columns.lastId()
                && TypeUtil.indexById(needed.schema().asStruct()).size() > COLUMNS_MAX) {
            return Optional.empty();
        }
        if (kind == IcebergTableKind.UPSERT && needed.lastId() > columns.lastId()) {
            // The table stands for its source, so a query shows the source's columns first.
            mapping = new IcebergColumnMapping(needed.withValuesFirst(), shape);
            needed = mapping.neededColumns();
        }
        changeTo(needed);
        return Optional.of(mapping);
    }

    private void changeTo(TableColumns needed) throws IOException {
        if (!needed.schema().asStruct().equals(columns.schema().asStruct())) {
            listener.beforeChange();
        }
        table.change(columns, needed);
        useColumns();
        if (!columns.schema().asStruct().equals(needed.schema().asStruct())) {
            throw new IOException("another program has changed the table's columns");
        }
    }

    private void setMetadata(GenericRecord row, IcebergCommitRecordBuffer.Entry record) {
        row.setField(IcebergMetadataColumns.PARTITION, record.partition());
        row.setField(IcebergMetadataColumns.OFFSET, record.offset());
        row.setField(IcebergMetadataColumns.EPOCH, record.epoch());
        row.setField(
                IcebergMetadataColumns.TIMESTAMP,
                record.hasTimestamp() ? DateTimeUtil.timestamptzFromMicros(record.timestampMs() * 1_000) : null);
        row.setField(IcebergMetadataColumns.KEY, wrapped(record.key()));
        row.setField(IcebergMetadataColumns.HEADERS, headersOf(record));
        row.setField(IcebergMetadataColumns.TOMBSTONE, record.value() == null);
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
