package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.model.SchemaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A request to delete a schema registry subject or one of its versions. A soft deletion must precede the permanent one.
 *
 * @param version {@link #WHOLE_SUBJECT}, a number, or {@link SchemaVersion#LATEST}
 * @param isForced true to delete even if retained records may use the schema
 */
public record SchemaDeletionRequest(SubjectName subject, int version, boolean isPermanent, boolean isForced) {
    public static final int WHOLE_SUBJECT = 0;

    /** Decides the deletion. The response lists the deleted version numbers. */
    public SchemaRegistryWriteResult<List<Integer>> decide(SchemaRegistryImage image) {
        List<Version> doomed = version == WHOLE_SUBJECT ? ofSubject(image) : List.of(single(image));
        SubjectSettings.of(image, subject).checkWritable(subject);
        Set<SubjectAndVersion> names = doomed.stream().map(Version::name).collect(Collectors.toSet());
        doomed.forEach(one -> checkUnreferenced(image, one.name(), names));
        List<SchemaRegistryRecord> records = new ArrayList<>();
        doomed.forEach(
                one -> records.add(isPermanent ? new SchemaRegistryRecord.NoVersion(one.name()) : one.deleted()));
        SchemaRegistryImage after = image.apply(records);
        doomed.stream()
                .map(Version::id)
                .distinct()
                .filter(id -> after.usesOf(id).isEmpty())
                .forEach(id -> records.add(new SchemaRegistryRecord.NoSchema(id)));
        if (after.versionsOf(subject).isEmpty() && !image.settingsOf(subject).isEmpty()) {
            records.add(new SchemaRegistryRecord.Config(subject, Map.of()));
        }
        return new SchemaRegistryWriteResult<>(
                records, doomed.stream().map(one -> one.name().number()).toList());
    }

    private List<Version> ofSubject(SchemaRegistryImage image) {
        List<Version> all = SchemaSearch.versions(image, subject, SchemaSearch.VersionFilter.WITH_DELETED);
        List<Version> live =
                all.stream().filter(SchemaSearch.VersionFilter.LIVE).toList();
        if (isPermanent && !live.isEmpty()) {
            throw SchemaRegistryErrorCode.SUBJECT_NOT_DELETED.because(
                    subject.title() + " must be deleted softly first");
        }
        if (!isPermanent && live.isEmpty()) {
            throw SchemaRegistryErrorCode.SUBJECT_DELETED.because(
                    subject.title() + " is softly deleted already; delete it permanently to remove it");
        }
        return isPermanent ? all : live;
    }

    private Version single(SchemaRegistryImage image) {
        Version found = SchemaSearch.version(
                image,
                new SubjectAndVersion(subject, version),
                version == SchemaVersion.LATEST && !isPermanent
                        ? SchemaSearch.VersionFilter.LIVE
                        : SchemaSearch.VersionFilter.WITH_DELETED);
        if (isPermanent && !found.isDeleted()) {
            throw SchemaRegistryErrorCode.VERSION_NOT_DELETED.because(found.name() + " must be deleted softly first");
        }
        if (!isPermanent && found.isDeleted()) {
            throw SchemaRegistryErrorCode.VERSION_DELETED.because(
                    found.name() + " is softly deleted already; delete it permanently to remove it");
        }
        return found;
    }

    /** A softly deleted schema is still served by its id, so what it refers to must not go for good. */
    private void checkUnreferenced(SchemaRegistryImage image, SubjectAndVersion name, Set<SubjectAndVersion> doomed) {
        for (SchemaId referrer : image.referrersOf(name)) {
            List<Version> uses = image.usesOf(referrer);
            boolean stays =
                    uses.stream().anyMatch(use -> !doomed.contains(use.name()) && (isPermanent || !use.isDeleted()));
            if (stays || (isPermanent && uses.isEmpty())) {
                throw SchemaRegistryErrorCode.REFERENCED.because("schema " + referrer.number() + " refers to " + name
                        + "; delete the versions with that id " + (isPermanent ? "permanently " : "") + "first");
            }
        }
    }
}
