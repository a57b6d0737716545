package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Resolves a clash of version numbers when another schema registry's content is merged into this one, or when lost
 * schemas are recovered. A clash arises if a subject was deleted and registered again, but this registry still has its
 * old versions under the same numbers.
 *
 * <p>Records may still use the schema ids of the old versions. So the old versions move to the subject
 * {@code NAME~replaced-ID}, and references to them are rewritten. Every id keeps its schema, and the version number
 * becomes free.
 *
 * <p>Stopping at a clash instead would hold up all topics of a mirror.
 */
final class ReplacedSchemaVersionMover {
    private ReplacedSchemaVersionMover() {}

    /**
     * Moves this version and the later ones of its subject, because a number is given again only if all of them are gone.
     *
     * @param isCurrent the versions and schemas that belong to the new subject, and stay as they are
     */
    static List<SchemaRegistryRecord> moving(
            SchemaRegistryImage image, Version first, Predicate<SchemaRegistryRecord> isCurrent) {
        List<SchemaRegistryRecord> records = new ArrayList<>();
        Map<SubjectAndVersion, Version> moved = new TreeMap<>();
        for (Version old : image.versionsOf(first.name().subject())) {
            if (old.equals(first) || (old.name().number() > first.name().number() && !isCurrent.test(old))) {
                moved.put(old.name(), old);
                records.add(new Version(newName(old), old.idNumber(), old.isDeleted()));
                records.add(new SchemaRegistryRecord.NoVersion(old.name()));
            }
        }
        moved.keySet().stream()
                .flatMap(name -> image.referrersOf(name).stream())
                .distinct()
                .flatMap(id -> image.schema(id).stream())
                .filter(isCurrent.negate())
                .forEach(referrer -> records.add(following(referrer, moved)));
        return records;
    }

    static SubjectAndVersion newName(Version old) {
        return new SubjectAndVersion(
                old.name().subject().replaced(old.idNumber()), old.name().number());
    }

    private static Schema following(Schema referrer, Map<SubjectAndVersion, Version> moved) {
        SchemaDefinition definition = renaming(referrer.definition(), reference -> {
            Version old =
                    moved.get(SubjectAndVersion.of(reference, referrer.id().context()));
            return reference.subject() + (old == null ? "" : SubjectName.REPLACED + old.idNumber());
        });
        return new Schema(referrer.id(), referrer.guid(), definition, referrer.fingerprint());
    }

    static boolean areUsedBy(Schema schema) {
        return !asRegistered(schema.definition()).equals(schema.definition());
    }

    /** A schema with the references that its author gave it. */
    static SchemaDefinition asRegistered(SchemaDefinition definition) {
        return renaming(
                definition,
                reference -> SubjectName.parse(reference.subject()).original().toString());
    }

    private static SchemaDefinition renaming(SchemaDefinition definition, Function<SchemaReference, String> subject) {
        return definition.withReferences(definition.references().stream()
                .map(one -> new SchemaReference(one.name(), subject.apply(one), one.version()))
                .toList());
    }
}
