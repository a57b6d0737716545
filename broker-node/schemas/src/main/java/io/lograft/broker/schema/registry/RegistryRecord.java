package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.format.SchemaFormat;
import io.lograft.broker.schema.format.avro.AvroText;
import io.lograft.model.SchemaDefinition;
import java.util.Map;

/** A change of the registry's state. Each sets or removes one key, so the log can be compacted. */
public sealed interface RegistryRecord {
    /**
     * A schema under its id.
     *
     * @param fingerprint a digest of its meaning, which only finds candidates. Empty for an imported schema
     */
    record Schema(SchemaId id, String guid, SchemaDefinition definition, String fingerprint) implements RegistryRecord {
        /** An import or an earlier release may bring Avro with comments, which most clients cannot parse. */
        public Schema {
            if (definition.type().equals(SchemaFormat.AVRO.name())) {
                definition = definition.withText(AvroText.plain(definition.text()));
            }
        }
    }

    record NoSchema(SchemaId id) implements RegistryRecord {}

    /** A version, which has a schema of its subject's context. */
    record Version(VersionName name, int idNumber, boolean isDeleted) implements RegistryRecord {
        public SchemaId id() {
            return new SchemaId(name.subject().context(), idNumber);
        }

        Version deleted() {
            return new Version(name, idNumber, true);
        }
    }

    record NoVersion(VersionName name) implements RegistryRecord {}

    /** All settings of a subject or a context. None removes the key. */
    record Config(SubjectName owner, Map<String, String> settings) implements RegistryRecord {
        public Config {
            settings = Map.copyOf(settings);
        }
    }

    /** Outlives the schema that had the id, so that no id is given twice. */
    record HighestId(SchemaId id) implements RegistryRecord {}
}
