package io.lograft.broker.schema.records;

import io.lograft.broker.schema.registry.RegistryImage;
import io.lograft.broker.schema.registry.RegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaId;
import java.util.List;

/** Says which schemas an id in a record may stand for. The id is a number or a GUID, and has no context. Pure. */
final class SchemaIds {
    private SchemaIds() {}

    /** Those of all contexts, with that of the default context first. */
    static List<Schema> candidates(RegistryImage image, String id) {
        return id.contains("-")
                ? image.schemasWithGuid(id)
                : image.contexts().stream()
                        .flatMap(context -> image.schema(new SchemaId(context, Integer.parseInt(id))).stream())
                        .toList();
    }

    /** Those that the topic's own subject has. If it has none, any of the candidates may be meant. */
    static List<Schema> meant(RegistryImage image, String id, String subject) {
        List<Schema> all = candidates(image, id);
        List<Schema> own = all.stream()
                .filter(schema -> image.usesOf(schema.id()).stream()
                        .anyMatch(use -> use.name().subject().name().equals(subject)))
                .toList();
        return own.isEmpty() ? all : own;
    }
}
