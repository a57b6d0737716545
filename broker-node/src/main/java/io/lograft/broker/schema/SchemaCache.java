package io.lograft.broker.schema;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Keeps the schemas that were used last, and limits the requests to the registry.
 *
 * <p>The schema of an id never changes, so it does not expire. Failures are remembered for a while. Safe for use by
 * several threads: one fetches at a time, and cached schemas are served meanwhile.
 */
final class SchemaCache {
    static final int SCHEMAS_MAX = 1000;
    static final int FAILURES_MAX = 20;
    static final Duration FAILURE_MEMORY = Duration.ofSeconds(10);
    private static final int CHARS_MAX = 8 << 20;

    private final SchemaRegistry registry;
    private final LongSupplier clockNs;

    /** Least recently used first. Guarded by this. */
    private final LinkedHashMap<String, SchemaLoader.Loaded> schemas = new LinkedHashMap<>(16, 0.75f, true);

    private long chars;

    /** Guards the fields below. */
    private final ReentrantLock fetching = new ReentrantLock();

    /** Keys have their own allowance: binary keys often begin with a zero, and must not keep values undecoded. */
    private final Map<RecordPart, Map<String, DecodeException>> failures =
            Map.of(RecordPart.KEY, new HashMap<>(), RecordPart.VALUE, new HashMap<>());

    private IOException outage;
    private long failedAtNs;

    SchemaCache(SchemaRegistry registry, LongSupplier clockNs) {
        this.registry = registry;
        this.clockNs = clockNs;
    }

    /** Throws DecodeException if the schema is missing or unusable, and another IOException if the registry fails. */
    PayloadSchema find(RecordPart part, SchemaEnvelope envelope) throws IOException {
        Optional<PayloadSchema> known = cached(envelope.schemaId());
        if (known.isPresent()) {
            return known.get();
        }
        fetching.lock();
        try {
            // Another thread may have fetched it while this one waited.
            known = cached(envelope.schemaId());
            return known.isPresent() ? known.get() : fetch(envelope, failures.get(part));
        } finally {
            fetching.unlock();
        }
    }

    private PayloadSchema fetch(SchemaEnvelope envelope, Map<String, DecodeException> failed) throws IOException {
        String id = envelope.schemaId();
        if (clockNs.getAsLong() - failedAtNs >= FAILURE_MEMORY.toNanos()) {
            failures.values().forEach(Map::clear);
            outage = null;
        }
        if (outage != null) {
            throw outage;
        }
        if (failed.containsKey(id)) {
            throw failed.get(id);
        }
        if (failed.size() >= FAILURES_MAX) {
            throw new DecodeException("schema " + id + " was not looked up, because the last " + FAILURES_MAX
                    + " ids were unknown or unusable; these bytes probably have no schema");
        }
        try {
            SchemaLoader.Loaded loaded = new SchemaLoader(registry, clockNs).load(envelope);
            keep(id, loaded);
            return loaded.schema();
        } catch (DecodeException unusable) {
            failed.put(id, unusable);
            failedAtNs = clockNs.getAsLong();
            throw unusable;
        } catch (IOException unreachable) {
            outage = unreachable;
            failedAtNs = clockNs.getAsLong();
            throw unreachable;
        }
    }

    private synchronized Optional<PayloadSchema> cached(String id) {
        return Optional.ofNullable(schemas.get(id)).map(SchemaLoader.Loaded::schema);
    }

    private synchronized void keep(String id, SchemaLoader.Loaded loaded) {
        schemas.put(id, loaded);
        chars += loaded.chars();
        while (schemas.size() > SCHEMAS_MAX || chars > CHARS_MAX) {
            chars -= schemas.pollFirstEntry().getValue().chars();
        }
    }
}
