package io.lograft.broker.schema.copy;

import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.broker.schema.store.SchemaRegistryRecordCodec;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rebuilds the content of a schema registry from the record batches of a {@code __schemas} log, without a running
 * broker. Used by one thread.
 */
public final class OfflineSchemaLogReader {
    private SchemaRegistryImage image = SchemaRegistryImage.EMPTY;

    /** Takes the next batch of the log. Throws for one that no registry has written. */
    public void add(RecordBatch batch) throws IOException {
        image = image.apply(SchemaRegistryRecordCodec.recordsOf(batch));
    }

    /** Returns the resulting schemas and settings. As in any import, the modes are omitted. */
    public SchemaTransfer transfer() {
        Map<SubjectAndVersion, SchemaVersion> versions = new TreeMap<>();
        image.allVersions().forEach(version -> versions.put(version.name(), image.describe(version)));
        Map<String, Map<String, String>> configs = new HashMap<>();
        for (SchemaRegistryRecord record : image.toRecords()) {
            if (record instanceof SchemaRegistryRecord.Config(SubjectName owner, Map<String, String> stored)) {
                Map<String, String> settings = new HashMap<>(stored);
                settings.remove(SubjectSettings.MODE);
                configs.put(owner.toString(), settings);
            }
        }
        return new SchemaTransfer(ExternalSchemaRegistryReader.referencesFirst(versions), configs);
    }
}
