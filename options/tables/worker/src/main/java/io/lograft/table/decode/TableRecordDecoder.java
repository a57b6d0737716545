package io.lograft.table.decode;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.ParsedSchemaFetcher;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.cli.table.IcebergDecodingParameters;
import io.lograft.cli.table.IcebergDecodingParameters.KeyFormat;
import io.lograft.record.RecordHeader;
import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.column.TableColumns;
import io.lograft.table.column.TableValueType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Chooses how each key and value of one topic is decoded for its Iceberg table. An invalid one is returned as a result.
 * The methods throw only if the registry is unreachable or refuses a request, because the record may be fine then.
 */
public final class TableRecordDecoder {
    private final ParsedSchemaFetcher registry;
    private final String topic;
    private final Optional<String> subject;
    private final IcebergDecodingParameters options;
    private final Supplier<IcebergStructLimiter> valueBudgets;
    private final SchemaIdDecoder valuesById;
    private final SchemaIdDecoder keysById;
    private final SchemalessJsonReader jsonValues;
    private final SchemalessJsonReader jsonKeys;

    private TableColumns table;

    // These describe the table's columns, and are asked for each value without a schema.
    private boolean hasInheritedBytes;
    private boolean hasWholeBytes;
    private boolean hasOnlyFields;

    private boolean acceptsUndecoded;

    /** Null until this round needs it. */
    private SubjectDecoder bySubject;

    /**
     * Creates the decoder of one topic.
     *
     * @param subject decodes the values without a schema id
     */
    public TableRecordDecoder(
            ParsedSchemaFetcher registry, String topic, Optional<String> subject, IcebergDecodingParameters options) {
        this.registry = registry;
        this.topic = topic;
        this.subject = subject;
        this.options = options;
        acceptsUndecoded = options.acceptsUndecoded();
        valueBudgets = () -> new IcebergStructLimiter(table, List.of());
        Supplier<IcebergStructLimiter> keyBudgets =
                () -> new IcebergStructLimiter(table, List.of(IcebergMetadataColumns.KEY_VALUE));
        valuesById = new SchemaIdDecoder(registry, topic, KeyOrValue.VALUE, valueBudgets);
        keysById = new SchemaIdDecoder(registry, topic, KeyOrValue.KEY, keyBudgets);
        jsonValues = new SchemalessJsonReader(valueBudgets);
        jsonKeys = new SchemalessJsonReader(keyBudgets);
    }

    /** Clears the cached registry lookups that may have changed. */
    public void beginRound() {
        valuesById.beginRound();
        keysById.beginRound();
        bySubject = null;
    }

    /** Tells the decoder which columns the table has, so that fields keep their forms. */
    public void useColumns(TableColumns columns) {
        table = columns;
        hasInheritedBytes = columns.hasInheritedBytes();
        hasWholeBytes = columns.hasWholeBytes();
        hasOnlyFields = columns.hasOnlyFields();
    }

    /** Returns true if a round may be written even if a mistake of the setup spoils all its values. */
    public boolean acceptsUndecoded() {
        return acceptsUndecoded;
    }

    /** Returns true if a table with upserts continues without the records that it cannot use. */
    public boolean skipsInvalid() {
        return options.skipsInvalid();
    }

    /** Returns true if {@code --value} names the format of all values. */
    public boolean ignoresSchemaIds() {
        return options.value() != IcebergDecodingParameters.ValueFormat.AUTO;
    }

    /** Returns true with {@code --key bytes}. */
    public boolean ignoresKeySchemas() {
        return options.key() == KeyFormat.BYTES;
    }

    /** Notes that the topic has a value that can be decoded, so that the others are no reason to wait. */
    public void acceptUndecoded() {
        acceptsUndecoded = true;
    }

    public DecodingOutcome decodeValue(byte[] value, List<RecordHeader> headers) throws IOException {
        return switch (options.value()) {
            case AUTO -> byIdOrSubject(value, headers);
            case JSON ->
                json(value)
                        .orElseGet(() -> new DecodingOutcome.Undecodable(null, "it is no JSON object or array", null));
            case TEXT -> text(value);
            case BYTES -> bytes(value);
        };
    }

    private DecodingOutcome byIdOrSubject(byte[] value, List<RecordHeader> headers) throws IOException {
        Optional<SchemaEnvelope> named = SchemaEnvelope.of(KeyOrValue.VALUE, ByteBuffer.wrap(value), headers);
        if (named.isEmpty()) {
            return subject.isPresent() ? bySubject(value) : withoutSchema(value);
        }
        DecodingOutcome outcome = valuesById.decode(named.get(), headers);
        if (subject.isPresent() && outcome instanceof DecodingOutcome.Undecodable bad && bad.cure() != null) {
            // A payload without an id can begin with a zero too, as Avro's does if its first field is null.
            DecodingOutcome plain = bySubject(value);
            return plain instanceof DecodingOutcome.Undecodable worse && worse.cure() == null ? outcome : plain;
        }
        return outcome;
    }

    private DecodingOutcome bySubject(byte[] value) throws IOException {
        if (bySubject == null) {
            bySubject = new SubjectDecoder(registry, subject.orElseThrow(), options.subjectVersion(), valueBudgets);
        }
        return bySubject.decode(value);
    }

    /** In a topic that has schemas, a value without one is an error. */
    private DecodingOutcome withoutSchema(byte[] value) throws IOException {
        if (valuesById.hasUsualSubject()) {
            return new DecodingOutcome.Undecodable(
                    null,
                    "it names no schema",
                    "--subject " + KeyOrValue.VALUE.subject(topic) + " decodes such values");
        }
        if (hasInheritedBytes) {
            return bytes(value);
        }
        Optional<SchemalessJsonReader.Document> document = SchemalessJsonReader.parse(value);
        if (document.isEmpty()) {
            return hasOnlyFields
                    ? new DecodingOutcome.Undecodable(null, "it names no schema, and is no JSON object or array", null)
                    : bytes(value);
        }
        return connectJson(jsonValues, document.get()).orElseGet(() -> hasWholeBytes ? bytes(value) : text(value));
    }

    private Optional<DecodingOutcome> json(byte[] value) throws IOException {
        Optional<SchemalessJsonReader.Document> document = SchemalessJsonReader.parse(value);
        if (document.isEmpty()) {
            return Optional.empty();
        }
        return connectJson(jsonValues, document.get()).or(() -> Optional.of(text(value)));
    }

    private static Optional<DecodingOutcome> connectJson(
            SchemalessJsonReader json, SchemalessJsonReader.Document document) throws IOException {
        return json.readerOf(document).map(reader -> DecodingOutcome.of(null, () -> reader.read(document.payload())));
    }

    private static DecodingOutcome text(byte[] value) {
        return DecodingOutcome.of(null, () -> SchemalessJsonReader.text(value));
    }

    private static DecodingOutcome bytes(byte[] value) {
        return new DecodingOutcome.Decoded(null, DecodedTableRow.of(TableValueType.BINARY, ByteBuffer.wrap(value)));
    }

    /** Decodes a key whose schema id {@link #decodeKey} has not trusted. Returns empty with {@code --key bytes}. */
    public Optional<DecodingOutcome> decodeKeyOnTrial(byte[] key, List<RecordHeader> headers) throws IOException {
        Optional<SchemaEnvelope> named = SchemaEnvelope.of(KeyOrValue.KEY, ByteBuffer.wrap(key), headers);
        return named.isEmpty() || ignoresKeySchemas()
                ? Optional.empty()
                : Optional.of(keysById.decode(named.get(), headers));
    }

    /** Returns empty for a key that has no schema. */
    public Optional<DecodingOutcome> decodeKey(byte[] key, List<RecordHeader> headers) throws IOException {
        if (key == null || ignoresKeySchemas()) {
            return Optional.empty();
        }
        Optional<SchemaEnvelope> named = SchemaEnvelope.of(KeyOrValue.KEY, ByteBuffer.wrap(key), headers);
        if (named.isPresent()) {
            // A binary key, such as a long, often looks like a schema id.
            boolean hasSchema = options.key() == KeyFormat.SCHEMA
                    || named.get().afterIdInHeader() != null
                    || keysById.hasUsualSubject();
            return hasSchema ? Optional.of(keysById.decode(named.get(), headers)) : Optional.empty();
        }
        Optional<SchemalessJsonReader.Document> document = SchemalessJsonReader.parse(key);
        return document.isEmpty() ? Optional.empty() : connectJson(jsonKeys, document.get());
    }
}
