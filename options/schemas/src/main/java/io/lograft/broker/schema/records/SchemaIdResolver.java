package io.lograft.broker.schema.records;

import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import java.util.List;

/**
 * Resolves the schema id in a record to schemas of the registry. The id is a number or a GUID and does not name a
 * registry context (a namespace of ids), so it may match a schema in several contexts. Pure.
 */
final class SchemaIdResolver {
    private SchemaIdResolver() {}

    /** Returns the matching schemas of all contexts, with the default context first. */
    static List<Schema> candidates(SchemaRegistryImage image, String id) {
        return id.contains("-")
                ? image.schemasWithGuid(id)
                : image.contexts().stream()
                        .flatMap(context -> image.schema(new SchemaId(context, Integer.parseInt(id))).stream())
                        .toList();
    }

    /** Returns the matching schemas that are registered under this subject, or all matches if there are none. */
    static List<Schema> resolve(SchemaRegistryImage image, String id, String subject) {
        List<Schema> all = candidates(image, id);
        List<Schema> own = all.stream()
                .filter(schema -> image.usesOf(schema.id()).stream()
                        .anyMatch(use -> use.name().subject().name().equals(subject)))
                .toList();
        return own.isEmpty() ? all : own;
    }
}
