package io.lograft.table.decode;

import io.lograft.broker.schema.ParsedSchemaFetcher;
import io.lograft.broker.schema.format.KeyOrValue;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.client.LograftException;
import io.lograft.record.RecordHeader;
import io.lograft.table.column.TableValueType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decodes the record values of one topic for its Iceberg table, with schemas from the registry. An invalid value is
 * returned as a result; only a registry failure throws.
 */
public final class TableValueDecoder {
    private static final int READERS_MAX = 200;
    private static final int UNUSABLE_MAX = 10_000;
    private static final TableValueType.Struct BYTES = TableValueType.asColumns(TableValueType.BINARY);

    /** The result of decoding a value. The schema id is null if the value has none. */
    public sealed interface Outcome {
        String schemaId();
    }

    public record Decodable(String schemaId, DecodedTableRow value) implements Outcome {}

    public record Undecodable(String schemaId, String reason) implements Outcome {}

    /** Each context of a registry has its own ids. */
    private record Key(String topic, String schemaId) {}

    private final ParsedSchemaFetcher registry;
    private final String topic;
    private final Optional<String> subject;

    /** Least recently used first. */
    private final LinkedHashMap<Key, PayloadTableRowReader> readers = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<Key, String> unusable = new HashMap<>();

    /** For the values that name no schema. Null until this round has had one. */
    private PayloadTableRowReader ofPlainValues;

    /**
     * Creates the decoder of one topic.
     *
     * @param subject its newest version decodes the values without a schema id
     */
    public TableValueDecoder(ParsedSchemaFetcher registry, String topic, Optional<String> subject) {
        this.registry = registry;
        this.topic = topic;
        this.subject = subject;
    }

    /** Clears the cached registry lookups that may have changed. */
    public void beginRound() {
        unusable.clear();
        ofPlainValues = null;
    }

    /** Throws if the registry is unreachable or refuses the request, because the value itself may be fine then. */
    public Outcome decode(byte[] value, List<RecordHeader> headers) throws IOException {
        Optional<SchemaEnvelope> named = SchemaEnvelope.of(KeyOrValue.VALUE, ByteBuffer.wrap(value), headers);
        if (named.isEmpty()) {
            return decodePlain(value);
        }
        String id = named.get().schemaId();
        Key key = new Key(SchemaEnvelope.topicOf(topic, headers), id);
        PayloadTableRowReader reader = readers.get(key);
        if (reader == null && !unusable.containsKey(key)) {
            reader = fetch(key, named.get());
        }
        if (reader != null) {
            return read(reader, named.get(), id);
        }
        // A payload without an id can begin with a zero too, as Avro's does if its first field is null.
        return subject.isPresent() && decodePlain(value) instanceof Decodable plain
                ? plain
                : new Undecodable(id, unusable.get(key));
    }

    private Outcome decodePlain(byte[] value) throws IOException {
        if (ofPlainValues == null) {
            ofPlainValues = subject.isPresent() ? bySubject(subject.get()) : withoutSubject();
        }
        // The empty rest of a header stands for the first message of a Protobuf schema.
        return read(ofPlainValues, new SchemaEnvelope(0, null, ByteBuffer.allocate(0), ByteBuffer.wrap(value)), null);
    }

    private PayloadTableRowReader bySubject(String name) throws IOException {
        return PayloadTableRowReader.of(registry.newest(name)
                .orElseThrow(
                        () -> new IOException("the registry has no subject '" + name + "', which --subject names")));
    }

    /** In a topic that has schemas, a value without one is an error. In any other it is just bytes. */
    private PayloadTableRowReader withoutSubject() throws IOException {
        String usual = KeyOrValue.VALUE.subject(topic);
        if (!hasSubject(usual)) {
            return envelope -> DecodedTableRow.of(BYTES, envelope.payload());
        }
        return envelope -> {
            throw new PayloadDecodeException("it names no schema; --subject " + usual + " decodes such values");
        };
    }

    private boolean hasSubject(String name) throws IOException {
        try {
            return registry.newest(name).isPresent();
        } catch (PayloadDecodeException unusableSchema) {
            return true;
        } catch (IOException failed) {
            // Reading a topic without schemas needs no permission on the registry.
            if (failed.getCause() instanceof LograftException refusal
                    && refusal.code().isDenial()) {
                return false;
            }
            throw failed;
        }
    }

    /**
     * Fetches a schema from the registry, and returns and caches a decoder for it. Returns null if the schema is
     * missing or unusable, with the reason in {@link #unusable}.
     */
    private PayloadTableRowReader fetch(Key key, SchemaEnvelope envelope) throws IOException {
        try {
            PayloadTableRowReader reader = compiled(registry.byId(envelope, KeyOrValue.VALUE.subject(key.topic()))
                    .orElseThrow(() -> new PayloadDecodeException("the registry has no schema " + key.schemaId())));
            readers.put(key, reader);
            if (readers.size() > READERS_MAX) {
                readers.pollFirstEntry();
            }
            return reader;
        } catch (PayloadDecodeException missing) {
            if (unusable.size() == UNUSABLE_MAX) {
                unusable.clear();
            }
            unusable.put(key, missing.getMessage());
            return null;
        }
    }

    private static PayloadTableRowReader compiled(ParsedSchema schema) throws PayloadDecodeException {
        try {
            return PayloadTableRowReader.of(schema);
        } catch (RuntimeException odd) {
            throw new PayloadDecodeException(
                    "its schema cannot be mapped to columns: " + PayloadDecodeException.detail(odd));
        }
    }

    private static Outcome read(PayloadTableRowReader reader, SchemaEnvelope envelope, String schemaId) {
        try {
            return new Decodable(schemaId, reader.read(envelope));
        } catch (IOException | RuntimeException misfit) {
            // The libraries report bad values with unchecked exceptions of many kinds.
            return new Undecodable(schemaId, PayloadDecodeException.detail(misfit));
        }
    }
}
