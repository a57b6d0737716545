package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.registry.SchemaRegistryRecord.HighestId;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the schemas that an unclean election has dropped from {@code __schemas}, and builds the records that restore
 * them. Records in topics may still use their ids. An id counts as lost if it is above the highest one in the log.
 *
 * @param previous the registry as this broker had read it before the election
 */
public record LostSchemaRecovery(SchemaRegistryImage previous) {
    public static final LostSchemaRecovery NONE = new LostSchemaRecovery(SchemaRegistryImage.EMPTY);

    private static final int BATCH_BYTES = 1 << 20;

    public boolean areMissingFrom(SchemaRegistryImage image) {
        return firstContext(image).isPresent();
    }

    private Optional<String> firstContext(SchemaRegistryImage image) {
        return previous.idOwners().stream()
                .filter(context -> previous.highestId(context) > image.highestId(context))
                .findFirst();
    }

    /** One batch of the records that put them back, the lowest ids first. */
    public List<SchemaRegistryRecord> nextBatch(SchemaRegistryImage image) {
        List<SchemaRegistryRecord> batch = new ArrayList<>();
        SchemaRegistryImage repaired = image;
        while (areMissingFrom(repaired) && repaired.sizeBytes() - image.sizeBytes() < BATCH_BYTES) {
            List<SchemaRegistryRecord> next =
                    ofNextId(repaired, firstContext(repaired).orElseThrow());
            batch.addAll(next);
            repaired = repaired.apply(next);
        }
        return batch;
    }

    private List<SchemaRegistryRecord> ofNextId(SchemaRegistryImage image, String context) {
        Optional<Schema> lost = previous.schemaAfter(new SchemaId(context, image.highestId(context)));
        if (lost.isEmpty()) {
            return List.of(new HighestId(new SchemaId(context, previous.highestId(context))));
        }
        Schema schema = lost.get();
        List<SchemaRegistryRecord> records = new ArrayList<>(List.of(new HighestId(schema.id()), schema));
        Stream<SchemaRegistryRecord.Version> referred = SchemaRegistryImage.referredBy(schema)
                .flatMap(name -> previous.version(name).stream())
                .filter(version -> image.schema(version.id()).isPresent());
        for (SchemaRegistryRecord.Version version : Stream.concat(
                        referred,
                        previous.usesOf(schema.id()).stream()
                                .filter(use -> image.version(use.name()).isEmpty()))
                .toList()) {
            SchemaRegistryImage repaired = image.apply(records);
            Optional<SchemaRegistryRecord.Version> present = repaired.version(version.name());
            if (present.filter(same -> same.idNumber() == version.idNumber()).isEmpty()) {
                // The log may also have lost the deletion that freed the name of a reference.
                present.ifPresent(
                        old -> records.addAll(ReplacedSchemaVersionMover.moving(repaired, old, previous::has)));
                records.add(version);
            }
        }
        return records;
    }
}
