package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.registry.RegistryRecord.HighestId;
import io.lograft.broker.schema.registry.RegistryRecord.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the schemas that an unclean election has dropped from {@code __schemas}, and builds the records that restore
 * them. Records in topics may still use their ids. An id counts as lost if it is above the highest one in the log.
 *
 * @param remembered the registry as this broker had read it before the election
 */
public record LostSchemas(RegistryImage remembered) {
    public static final LostSchemas NONE = new LostSchemas(RegistryImage.EMPTY);

    private static final int BATCH_BYTES = 1 << 20;

    public boolean areMissingFrom(RegistryImage image) {
        return firstContext(image).isPresent();
    }

    private Optional<String> firstContext(RegistryImage image) {
        return remembered.idOwners().stream()
                .filter(context -> remembered.highestId(context) > image.highestId(context))
                .findFirst();
    }

    /** One batch of the records that put them back, the lowest ids first. */
    public List<RegistryRecord> nextBatch(RegistryImage image) {
        List<RegistryRecord> batch = new ArrayList<>();
        RegistryImage mended = image;
        while (areMissingFrom(mended) && mended.sizeBytes() - image.sizeBytes() < BATCH_BYTES) {
            List<RegistryRecord> next = ofNextId(mended, firstContext(mended).orElseThrow());
            batch.addAll(next);
            mended = mended.apply(next);
        }
        return batch;
    }

    private List<RegistryRecord> ofNextId(RegistryImage image, String context) {
        Optional<Schema> lost = remembered.schemaAfter(new SchemaId(context, image.highestId(context)));
        if (lost.isEmpty()) {
            return List.of(new HighestId(new SchemaId(context, remembered.highestId(context))));
        }
        Schema schema = lost.get();
        List<RegistryRecord> records = new ArrayList<>(List.of(new HighestId(schema.id()), schema));
        Stream<RegistryRecord.Version> referred = RegistryImage.referredBy(schema)
                .flatMap(name -> remembered.version(name).stream())
                .filter(version -> image.schema(version.id()).isPresent());
        for (RegistryRecord.Version version : Stream.concat(
                        referred,
                        remembered.usesOf(schema.id()).stream()
                                .filter(use -> image.version(use.name()).isEmpty()))
                .toList()) {
            RegistryImage mended = image.apply(records);
            Optional<RegistryRecord.Version> present = mended.version(version.name());
            if (present.filter(same -> same.idNumber() == version.idNumber()).isEmpty()) {
                // The log may also have lost the deletion that freed the name of a reference.
                present.ifPresent(old -> records.addAll(ReplacedVersions.moving(mended, old, remembered::has)));
                records.add(version);
            }
        }
        return records;
    }
}
