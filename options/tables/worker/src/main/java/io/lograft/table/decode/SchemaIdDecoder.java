package io.lograft.table.decode;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.ExternalSchemaRegistry;
import io.lograft.broker.schema.ParsedSchemaFetcher;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.client.LograftException;
import io.lograft.record.RecordHeader;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Decodes the keys or the values of one topic by the schema ids that they name. It caches the compiled schemas. */
final class SchemaIdDecoder {
    private static final int READERS_MAX = 200;
    private static final int UNUSABLE_MAX = 10_000;

    /** Each context of a registry has its own ids. */
    private record Key(String topic, String schemaId) {}

    private final ParsedSchemaFetcher registry;
    private final String topic;
    private final KeyOrValue part;
    private final Supplier<IcebergStructLimiter> budgets;

    /** Least recently used first. */
    private final LinkedHashMap<Key, PayloadTableRowReader> readers = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<Key, String> unusable = new HashMap<>();

    /** Null until this round has asked. */
    private Boolean hasSubject;

    SchemaIdDecoder(
            ParsedSchemaFetcher registry, String topic, KeyOrValue part, Supplier<IcebergStructLimiter> budgets) {
        this.registry = registry;
        this.topic = topic;
        this.part = part;
        this.budgets = budgets;
    }

    /** Clears the cached registry lookups that may have changed. */
    void beginRound() {
        unusable.clear();
        hasSubject = null;
    }

    /** Throws if the registry is unreachable or refuses the request, because the record may be fine then. */
    DecodingOutcome decode(SchemaEnvelope envelope, List<RecordHeader> headers) throws IOException {
        String id = envelope.schemaId();
        Key key = new Key(SchemaEnvelope.topicOf(topic, headers), id);
        if (!readers.containsKey(key) && !unusable.containsKey(key)) {
            fetch(key, envelope);
        }
        PayloadTableRowReader reader = readers.get(key);
        return reader == null
                ? new DecodingOutcome.Undecodable(
                        id, unusable.get(key), "import the schemas, or give --value bytes if the values have none")
                : DecodingOutcome.of(id, () -> reader.read(envelope));
    }

    private void fetch(Key key, SchemaEnvelope envelope) throws IOException {
        try {
            readers.put(
                    key,
                    PayloadTableRowReader.of(
                            registry.byId(envelope, part.subject(key.topic()))
                                    .orElseThrow(() ->
                                            new PayloadDecodeException("the registry has no schema " + key.schemaId())),
                            budgets));
            if (readers.size() > READERS_MAX) {
                readers.pollFirstEntry();
            }
        } catch (PayloadDecodeException | ExternalSchemaRegistry.Denied missing) {
            // As with the built-in registry, a key whose schema is denied must not hold up the values.
            if (missing instanceof ExternalSchemaRegistry.Denied && part == KeyOrValue.VALUE) {
                throw missing;
            }
            if (unusable.size() == UNUSABLE_MAX) {
                unusable.clear();
            }
            unusable.put(key, missing.getMessage());
        }
    }

    /** Returns true if the registry has the subject {@code TOPIC-key} or {@code TOPIC-value}. */
    boolean hasUsualSubject() throws IOException {
        if (hasSubject == null) {
            hasSubject = askForSubject();
        }
        return hasSubject;
    }

    private boolean askForSubject() throws IOException {
        try {
            return registry.newest(part.subject(topic)).isPresent();
        } catch (PayloadDecodeException unusableSchema) {
            return true;
        } catch (IOException failed) {
            // Reading a topic without schemas needs no permission on the registry.
            if (failed instanceof ExternalSchemaRegistry.Denied
                    || (failed.getCause() instanceof LograftException refusal
                            && refusal.code().isDenial())) {
                return false;
            }
            throw failed;
        }
    }
}
