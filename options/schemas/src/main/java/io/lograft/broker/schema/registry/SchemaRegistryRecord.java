package io.lograft.broker.schema.registry;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.avro.AvroSchemaParser;
import io.lograft.model.SchemaDefinition;
import java.util.Map;

/**
 * One change of the schema registry's state, as stored in {@code __schemas}. Each sets or removes one key, so the topic
 * can be compacted.
 */
public sealed interface SchemaRegistryRecord {
    /**
     * A schema under its id.
     *
     * @param fingerprint a digest of its meaning, which only finds candidates. Empty for an imported schema
     */
    record Schema(SchemaId id, String guid, SchemaDefinition definition, String fingerprint)
            implements SchemaRegistryRecord {
        /** An import or an earlier release may bring Avro with comments, which most clients cannot parse. */
        public Schema {
            if (definition.type().equals(SchemaFormat.AVRO.name())) {
                definition = definition.withText(AvroSchemaParser.stripComments(definition.text()));
            }
        }
    }

    record NoSchema(SchemaId id) implements SchemaRegistryRecord {}

    /** A version, which has a schema of its subject's context. */
    record Version(SubjectAndVersion name, int idNumber, boolean isDeleted) implements SchemaRegistryRecord {
        public SchemaId id() {
            return new SchemaId(name.subject().context(), idNumber);
        }

        Version deleted() {
            return new Version(name, idNumber, true);
        }
    }

    record NoVersion(SubjectAndVersion name) implements SchemaRegistryRecord {}

    /** All settings of a subject or a context. An empty map removes the key. */
    record Config(SubjectName owner, Map<String, String> settings) implements SchemaRegistryRecord {
        public Config {
            settings = Map.copyOf(settings);
        }
    }

    /** The highest id that a context has assigned. It outlives its schema, so that no id is reused. */
    record HighestId(SchemaId id) implements SchemaRegistryRecord {}
}
