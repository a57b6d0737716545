package io.lograft.broker.schema.copy;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryMerge;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.model.SchemaTransfer;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Copies the schema registry of a mirror's source cluster, so that each schema arrives before the records that use it.
 * Producers register a schema before they write with it, so copying the registry after a fetch covers all the fetched
 * records. Thread-safe. Failures are {@link IOException}s with a message for the operator.
 */
public final class SchemaRegistryMirror {
    /** Binary keys and values may look like an id. One this far above all known ids is taken for such bytes. */
    private static final int ID_STEP_MAX = 1_000_000;

    /** With more unknown ids than this, copying everything is quicker than asking for each. */
    private static final int LOOKUPS_MAX = 8;

    private static final long FAILURE_TTL_MS = 3_000;

    private record Use(String id, String subject) {}

    private final ExternalSchemaRegistryReader source;
    private final SchemaRegistryStore store;
    private final Clock clock;
    private final AtomicLong begunCopies = new AtomicLong();

    /** False until a copy has shown that no id has another schema here. */
    private volatile boolean areIdsShared;

    // Guarded by this.
    private long lastCopy;
    private List<String> notes = List.of();
    private IOException failure;
    private long failedAtMs;

    public SchemaRegistryMirror(ExternalSchemaRegistryReader source, SchemaRegistryStore store, Clock clock) {
        this.source = source;
        this.store = store;
        this.clock = clock;
    }

    /** Returns once the schemas that these records name are here, as far as the source has them. */
    public void copyFor(String topic, List<RecordBatch> batches) throws IOException {
        if (!areIdsShared || hasAny(unknownUses(topic, batches))) {
            var unused = copyAll();
        }
    }

    private boolean hasAny(Set<Use> uses) throws IOException {
        for (Use use : uses) {
            if (uses.size() > LOOKUPS_MAX || source.has(use.id(), use.subject())) {
                return true;
            }
        }
        return false;
    }

    private Set<Use> unknownUses(String topic, List<RecordBatch> batches) {
        SchemaRegistryImage image = store.image();
        Set<Use> unknown = new HashSet<>();
        Map<String, Set<String>> contexts = new HashMap<>();
        for (KeyOrValue part : KeyOrValue.values()) {
            usesIn(topic, part, batches).stream()
                    .filter(use -> isUnknown(
                            image,
                            contexts.computeIfAbsent(use.subject, name -> contextsOf(image, SubjectName.parse(name))),
                            use.id))
                    .forEach(unknown::add);
        }
        return unknown;
    }

    /**
     * Returns the schema ids and GUIDs in these batches. An unreadable batch has none, and no consumer can read it
     * either.
     */
    private static Set<Use> usesIn(String topic, KeyOrValue part, List<RecordBatch> batches) {
        Set<Use> uses = new HashSet<>();
        for (RecordBatch batch : batches) {
            RecordCursor records = batch.records();
            while (records.advance()) {
                DecodedRecord record = records.record();
                if (part == KeyOrValue.KEY ? record.hasKey() : record.hasValue()) {
                    ByteBuffer bytes = part == KeyOrValue.KEY ? record.keyBuffer() : record.valueBuffer();
                    List<RecordHeader> headers = record.headers();
                    SchemaEnvelope.of(part, bytes, headers)
                            .ifPresent(envelope -> uses.add(new Use(
                                    envelope.schemaId(), part.subject(SchemaEnvelope.topicOf(topic, headers)))));
                }
            }
        }
        return uses;
    }

    /** A consumer looks for an id in the contexts that have the topic's subject, and else in the default one. */
    private static Set<String> contextsOf(SchemaRegistryImage image, SubjectName subject) {
        Set<String> contexts = image.contexts().stream()
                .filter(context -> !image.versionsOf(new SubjectName(context, subject.name()))
                        .isEmpty())
                .collect(Collectors.toSet());
        return contexts.isEmpty() ? Set.of(SubjectName.DEFAULT_CONTEXT) : contexts;
    }

    private static boolean isUnknown(SchemaRegistryImage image, Set<String> contexts, String id) {
        if (id.contains("-")) {
            return image.schemasWithGuid(id).isEmpty();
        }
        int number = Integer.parseInt(id);
        return contexts.stream()
                        .allMatch(context ->
                                image.schema(new SchemaId(context, number)).isEmpty())
                && contexts.stream().anyMatch(context -> number - ID_STEP_MAX <= image.highestId(context));
    }

    /** Copies what the source had when this was called. Returns sentences about what is left out. */
    public List<String> copyAll() throws IOException {
        long begunBefore = begunCopies.get();
        synchronized (this) {
            if (failure != null && clock.nowMs() - failedAtMs < FAILURE_TTL_MS) {
                throw failure;
            }
            if (lastCopy <= begunBefore) {
                long number = begunCopies.incrementAndGet();
                try {
                    notes = copy();
                } catch (IOException failed) {
                    failure = failed;
                    failedAtMs = clock.nowMs();
                    throw failed;
                }
                failure = null;
                lastCopy = number;
                areIdsShared = true;
            }
            return notes;
        }
    }

    private List<String> copy() throws IOException {
        ExternalSchemaRegistryReader.Snapshot snapshot = source.read();
        List<String> leftOut = new ArrayList<>(snapshot.notes());
        try {
            for (SchemaTransfer part : snapshot.transfer().inParts()) {
                leftOut.addAll(
                        store.change(SchemaRegistryMerge.of(part)::decide).notes());
            }
        } catch (SchemaRegistryException refused) {
            areIdsShared = areIdsShared && refused.fault() != SchemaRegistryErrorCode.NOT_PERMITTED;
            throw new IOException(refused.getMessage(), refused);
        }
        source.markImported(snapshot);
        return leftOut;
    }
}
