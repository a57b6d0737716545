package io.lograft.broker.schema;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.PayloadJsonRenderer;
import io.lograft.broker.schema.format.SchemaEnvelope;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * An LRU cache of the schemas that are needed to decode records. A schema never changes, so it does not expire. Failed
 * lookups are cached briefly, to limit the requests to the schema registry.
 *
 * <p>The cache key is schema id and subject, because an id is unique only within the subject's namespace (its registry
 * context). Thread-safe: one thread fetches at a time, while others are served from the cache.
 *
 * <p>Guava's cache is not used, because it cannot limit both the count and the size of its entries.
 */
final class RecordDecoderSchemaCache {
    static final int SCHEMAS_MAX = 1000;
    static final int FAILURES_MAX = 20;
    static final Duration FAILURE_TTL = Duration.ofSeconds(10);
    private static final int CHARS_MAX = 8 << 20;

    private record Key(String subject, String id) {}

    private final SchemaLookup lookup;
    private final LongSupplier clockNs;

    /** Least recently used first. Guarded by this. */
    private final LinkedHashMap<Key, SchemaLoader.Loaded> schemas = new LinkedHashMap<>(16, 0.75f, true);

    private long chars;

    /** Guards the fields below. */
    private final ReentrantLock fetching = new ReentrantLock();

    /**
     * Keys have their own failure limit: binary keys often begin with a zero, and must not keep values from being
     * decoded.
     */
    private final Map<KeyOrValue, Map<Key, PayloadDecodeException>> failures =
            Map.of(KeyOrValue.KEY, new HashMap<>(), KeyOrValue.VALUE, new HashMap<>());

    private IOException outage;
    private long failedAtNs;

    RecordDecoderSchemaCache(SchemaLookup lookup, LongSupplier clockNs) {
        this.lookup = lookup;
        this.clockNs = clockNs;
    }

    /**
     * Throws PayloadDecodeException if the schema is missing or unusable, and another IOException if the registry
     * fails.
     */
    PayloadJsonRenderer find(String topic, KeyOrValue part, SchemaEnvelope envelope) throws IOException {
        Key key = new Key(part.subject(topic), envelope.schemaId());
        Optional<PayloadJsonRenderer> known = cached(key);
        if (known.isPresent()) {
            return known.get();
        }
        fetching.lock();
        try {
            // Another thread may have fetched it while this one waited.
            known = cached(key);
            return known.isPresent() ? known.get() : fetch(key, envelope, failures.get(part));
        } finally {
            fetching.unlock();
        }
    }

    private PayloadJsonRenderer fetch(Key key, SchemaEnvelope envelope, Map<Key, PayloadDecodeException> failed)
            throws IOException {
        if (clockNs.getAsLong() - failedAtNs >= FAILURE_TTL.toNanos()) {
            failures.values().forEach(Map::clear);
            outage = null;
        }
        if (outage != null) {
            throw outage;
        }
        if (failed.containsKey(key)) {
            throw failed.get(key);
        }
        if (failed.size() >= FAILURES_MAX) {
            throw new PayloadDecodeException("schema " + key.id() + " was not looked up, because the last "
                    + FAILURES_MAX + " ids were unknown or unusable; these bytes probably have no schema");
        }
        try {
            SchemaLoader.Loaded loaded = new SchemaLoader(lookup, clockNs).forDecoding(key.subject(), envelope);
            keep(key, loaded);
            return loaded.schema();
        } catch (PayloadDecodeException unusable) {
            failed.put(key, unusable);
            failedAtNs = clockNs.getAsLong();
            throw unusable;
        } catch (IOException unreachable) {
            outage = unreachable;
            failedAtNs = clockNs.getAsLong();
            throw unreachable;
        }
    }

    private synchronized Optional<PayloadJsonRenderer> cached(Key key) {
        return Optional.ofNullable(schemas.get(key)).map(SchemaLoader.Loaded::schema);
    }

    private synchronized void keep(Key key, SchemaLoader.Loaded loaded) {
        schemas.put(key, loaded);
        chars += loaded.chars();
        while (schemas.size() > SCHEMAS_MAX || chars > CHARS_MAX) {
            chars -= schemas.pollFirstEntry().getValue().chars();
        }
    }
}
