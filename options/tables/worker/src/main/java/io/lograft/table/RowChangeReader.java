package io.lograft.table;

import io.lograft.record.RecordHeader;
import io.lograft.table.IcebergCommitRecordBuffer.Entry;
import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.column.TableValueType;
import io.lograft.table.commit.ChangeOrder;
import io.lograft.table.commit.DatabaseCopyState;
import io.lograft.table.decode.DecodedTableRow;
import io.lograft.table.decode.DecodingOutcome;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.upsert.DatabaseCopyTracker;
import io.lograft.table.upsert.DebeziumEnvelope;
import io.lograft.table.upsert.InvalidRecordException;
import io.lograft.table.upsert.RowChange;
import io.lograft.table.upsert.RowKey;
import io.lograft.table.upsert.UpsertSourceChecker;
import io.lograft.table.upsert.WholeRowChecker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.data.GenericRecord;

/** Decodes the records of one round into the changes that they make to a table with one row for each key. */
final class RowChangeReader {
    /** What a value says. The row is null unless the kind is an upsert. */
    private record Meaning(
            RowChange.Kind kind, long timeUs, DecodingOutcome.Decoded row, Optional<DebeziumEnvelope> envelope) {
        static Meaning ofTombstone(long timeUs) {
            return new Meaning(RowChange.Kind.TOMBSTONE, timeUs, null, Optional.empty());
        }

        String sourceTable() {
            return envelope.map(DebeziumEnvelope::table).orElse("");
        }
    }

    private static final int SHAPES_MAX = 1_000;

    private final TableRecordDecoder decoder;
    private final IcebergRowBuilder rows;
    private final UpsertSourceChecker source;
    private final DatabaseCopyTracker copy;

    /**
     * The columns that the source had lost at {@link #storedNewestUs}. Both are from the last commit, so a round that is
     * repeated does not replace a column twice.
     */
    private final Set<Integer> formerColumnIds;

    private final long storedNewestUs;

    /** The types of a database's rows for the table, by their decoded types. Rows of one schema must share an instance. */
    private final IdentityHashMap<TableValueType, TableValueType> rowShapes = new IdentityHashMap<>();

    private Optional<TableValueType> newestShape = Optional.empty();
    private boolean hasSeenDatabase;

    RowChangeReader(
            TableRecordDecoder decoder,
            IcebergRowBuilder rows,
            UpsertSourceChecker source,
            DatabaseCopyTracker copy,
            DatabaseCopyState storedCopy) {
        this.decoder = decoder;
        this.rows = rows;
        this.source = source;
        this.copy = copy;
        // The columns that one source table lacks are still those of the others.
        formerColumnIds = source.source().hasOtherTables() ? Set.of() : Set.copyOf(storedCopy.formerColumnIds());
        storedNewestUs = storedCopy.newest().timeUs();
    }

    /**
     * Returns the record's change, and adds the columns that the table lacks for its row.
     *
     * @throws InvalidRecordException if the record has no usable key or value
     */
    RowChange changeOf(int index, Entry record) throws IOException {
        Meaning meaning = meaningOf(record);
        requireWholeRow(record, meaning);
        ChangeOrder order = new ChangeOrder(record.partition(), meaning.timeUs());
        if (meaning.kind() == RowChange.Kind.TRUNCATE) {
            source.checkTruncationOf(meaning.sourceTable());
            track(record, meaning);
            return RowChange.truncation(index, order);
        }
        ByteBuffer key = keyOf(record, meaning);
        if (meaning.row() != null) {
            var unused = rows.rowOf(record, meaning.row());
        }
        track(record, meaning);
        long insertedUs = meaning.envelope().map(DebeziumEnvelope::insertedUs).orElse(ChangeOrder.NO_TIME);
        return new RowChange(index, meaning.kind(), order, key, insertedUs, source.noteChangeIn(meaning.sourceTable()));
    }

    private void requireWholeRow(Entry record, Meaning meaning) throws InvalidRecordException {
        if (meaning.envelope().isPresent()) {
            hasSeenDatabase = true;
            WholeRowChecker.checkChange(meaning.envelope().get());
        } else if (meaning.row() != null) {
            refuseMisconfiguredDebezium(record, meaning.row().row());
            WholeRowChecker.checkValues(meaning.row().row());
        }
    }

    private void refuseMisconfiguredDebezium(Entry record, DecodedTableRow row) throws InvalidRecordException {
        try {
            WholeRowChecker.checkUnwrapping(row, headerOf(record, DebeziumEnvelope.CONNECTOR_HEADER));
            if (!decoder.ignoresSchemaIds()) {
                WholeRowChecker.checkText(row);
            }
        } catch (InvalidRecordException ofDebezium) {
            hasSeenDatabase = true;
            throw ofDebezium;
        }
    }

    /** Returns true if this round has had one of Debezium's changes, even if that was refused. */
    boolean hasSeenDatabase() {
        return hasSeenDatabase;
    }

    private void track(Entry record, Meaning meaning) throws IOException {
        if (meaning.envelope().isEmpty()) {
            return;
        }
        DebeziumEnvelope envelope = meaning.envelope().get();
        TableValueType shape = rowShapeOf(envelope);
        if (!formerColumnIds.isEmpty() && meaning.timeUs() > storedNewestUs) {
            rows.replaceColumns(shape, formerColumnIds);
        }
        if (copy.note(envelope, meaning.timeUs(), rows.columnIdsOf(shape))) {
            newestShape = Optional.of(shape);
        }
        if (headerOf(record, DebeziumEnvelope.FORMER_KEY_HEADER).isPresent()) {
            copy.noteNewKey(envelope, meaning.timeUs());
        }
    }

    private TableValueType rowShapeOf(DebeziumEnvelope envelope) {
        if (rowShapes.size() == SHAPES_MAX) {
            rowShapes.clear();
        }
        return rowShapes.computeIfAbsent(envelope.after().shape(), TableValueType::withoutPlainTypes);
    }

    /** Returns the type of the database's rows, if this round has had the newest of Debezium's changes. */
    Optional<TableValueType> newestShape() {
        return newestShape;
    }

    /** Returns the time of any record, also of an invalid one. */
    long timeOf(Entry record) throws IOException {
        try {
            return meaningOf(record).timeUs();
        } catch (InvalidRecordException withoutTime) {
            return timestampOf(record);
        }
    }

    private static long timestampOf(Entry record) {
        return record.hasTimestamp() ? record.timestampMs() * 1_000 : ChangeOrder.NO_TIME;
    }

    /** Returns the row of an upsert. */
    GenericRecord rowOf(Entry record, RowChange change) throws IOException {
        GenericRecord row = rows.rowOf(record, meaningOf(record).row());
        row.setField(IcebergMetadataColumns.ROW_KEY, change.key());
        row.setField(IcebergMetadataColumns.CHANGE_TIME, change.order().timeUs());
        return row;
    }

    private Meaning meaningOf(Entry record) throws IOException {
        long timeUs = timestampOf(record);
        if (record.value() == null) {
            return Meaning.ofTombstone(timeUs);
        }
        DecodingOutcome.Decoded value = decoded("value", decoder.decodeValue(record.value(), record.headers()));
        Optional<DebeziumEnvelope> envelope = DebeziumEnvelope.of(value.row());
        if (envelope.isEmpty()) {
            return new Meaning(RowChange.Kind.UPSERT, timeUs, value, envelope);
        }
        RowChange.Kind kind = envelope.get().kind();
        DecodedTableRow after = DecodedTableRow.of(
                rowShapeOf(envelope.get()), envelope.get().after().value());
        return new Meaning(
                kind,
                envelope.get().timeUs().orElse(timeUs),
                kind == RowChange.Kind.UPSERT ? new DecodingOutcome.Decoded(value.schemaId(), after) : null,
                envelope);
    }

    private static DecodingOutcome.Decoded decoded(String part, DecodingOutcome outcome) throws InvalidRecordException {
        return switch (outcome) {
            case DecodingOutcome.Decoded decoded -> decoded;
            case DecodingOutcome.Undecodable bad ->
                throw new InvalidRecordException(
                        "its " + part + " cannot be decoded: " + IcebergRowBuilder.textOf(bad));
        };
    }

    private ByteBuffer keyOf(Entry record, Meaning meaning) throws IOException {
        if (record.key() == null) {
            throw new InvalidRecordException(
                    "it has no key; a table from Debezium needs a primary key, or message.key.columns");
        }
        if (source.hasKeysWithSchema() && decoder.ignoresKeySchemas()) {
            throw InvalidRecordException.ofWrongOption(
                    "the table compares its keys by their schema; continue without --key bytes");
        }
        Optional<DecodingOutcome> outcome = decodeKey(record.key(), record.headers());
        if (outcome.isEmpty() && seemsToNameSchema(record, meaning)) {
            throw InvalidRecordException.ofWrongOption(
                    "its key begins with a schema id, but the registry shows no subject for the"
                            + " topic's keys; give --key schema, or --key bytes if the keys have none");
        }
        DecodedTableRow values =
                outcome.isEmpty() ? null : decoded("key", outcome.get()).row();
        RowKey key = values == null ? RowKey.ofBytes(record.key()) : RowKey.of(values);
        // A tombstone may be all that is left of skipped records, and has no row to delete in a table without keys.
        if (source.hasKeys() || meaning.kind() != RowChange.Kind.TOMBSTONE) {
            source.checkKey(key, values == null ? "" : values.typeName());
        }
        return key.bytes();
    }

    /** Once the table's keys have had a schema, a schema id is trusted although the subject is gone. */
    private Optional<DecodingOutcome> decodeKey(byte[] key, List<RecordHeader> headers) throws IOException {
        Optional<DecodingOutcome> outcome = decoder.decodeKey(key, headers);
        return outcome.isEmpty() && source.hasKeysWithSchema() ? decoder.decodeKeyOnTrial(key, headers) : outcome;
    }

    /** Compared as bytes, such a key would get a second row as soon as its schema has another id. */
    private boolean seemsToNameSchema(Entry record, Meaning meaning) throws IOException {
        // Many binary keys, such as longs, begin like an id. A topic of those seldom has values with one.
        boolean hasValueWithId = meaning.row() != null && meaning.row().schemaId() != null;
        return hasValueWithId
                && decoder.decodeKeyOnTrial(record.key(), record.headers())
                        .filter(key -> meaning.envelope().isPresent() || key instanceof DecodingOutcome.Decoded)
                        .isPresent();
    }

    private static Optional<String> headerOf(Entry record, String name) {
        return record.headers().stream()
                .filter(header -> header.key().equals(name) && header.value() != null)
                .map(header -> new String(header.value(), StandardCharsets.UTF_8))
                .findFirst();
    }
}
