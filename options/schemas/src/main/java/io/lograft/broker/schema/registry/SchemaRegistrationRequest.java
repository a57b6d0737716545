package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaCompatibilityResult;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A request to register a schema under a subject of the schema registry. It adds a version unless the subject already
 * has that schema. In IMPORT mode, the request may choose the schema's id and version.
 *
 * @param id the id to assign in IMPORT mode, or else 0
 * @param version the version to assign in IMPORT mode, or 0 for the next. {@link SchemaVersion#LATEST} compares the
 *     schema only with the latest version, and so adds a version even if an older one has the same schema
 */
public record SchemaRegistrationRequest(SubjectName subject, SchemaDefinition requested, int id, int version) {
    /** The deletion of a subject must fit into one batch. */
    static final int VERSIONS_MAX = 10_000;

    /** Returns a request that leaves the id and the version to the registry. */
    public static SchemaRegistrationRequest of(SubjectName subject, SchemaDefinition requested) {
        return new SchemaRegistrationRequest(subject, requested, 0, 0);
    }

    /** Decides the registration. The response is the version that has the schema. */
    public SchemaRegistryWriteResult<SchemaVersion> decide(SchemaRegistryImage image, CachingSchemaParser parsed) {
        subject.checkSubject();

        SubjectCompatibilityChecker check = new SubjectCompatibilityChecker(image, subject, parsed);
        SchemaDefinition definition = check.resolveDefinition(requested);
        SubjectSettings settings = SubjectSettings.of(image, subject);
        List<Version> fitting = satisfying(check.liveVersions(), definition, settings);
        Optional<Version> present = SchemaSearch.byContent(image, fitting, definition, parsed);
        if (present.isPresent()) {
            return SchemaRegistryWriteResult.unchanged(image.describe(present.get()));
        }

        settings.checkWritable(subject);
        int next = nextVersion(image);
        if (settings.mode() == SubjectSettings.Mode.IMPORT) {
            return imported(image, definition, version <= 0 ? next : version);
        }
        if (id != 0 || (version > 0 && version != next)) {
            throw SchemaRegistryErrorCode.NOT_PERMITTED.because(
                    "a schema brings its id or version only in the mode IMPORT, and " + subject.title() + " is not");
        }
        checkReferences(image, definition);
        ParsedSchema candidate = CachingSchemaParser.parseStrictly(image, subject.context(), definition);
        SchemaDefinition complete =
                SchemaDataContractFields.numbered(check.inheriting(definition.withText(candidate.text())), next);
        SchemaCompatibilityResult compatibility = check.ofNew(complete, candidate);
        if (!compatibility.isCompatible()) {
            throw SchemaRegistryErrorCode.INCOMPATIBLE.because("the schema is incompatible with " + subject.title()
                    + ", whose level is " + settings.level() + ": " + String.join(". ", compatibility.refusals()));
        }
        Schema schema = equalSchema(image, complete, candidate.fingerprint(), parsed)
                .orElseGet(() -> new Schema(nextId(image), guidOf(complete), complete, candidate.fingerprint()));
        return adding(image, schema, next);
    }

    private int nextVersion(SchemaRegistryImage image) {
        List<Version> all = image.versionsOf(subject);
        int last = all.isEmpty() ? 0 : all.getLast().name().number();
        if (all.size() >= VERSIONS_MAX || last == Integer.MAX_VALUE) {
            throw SchemaRegistryErrorCode.TOO_LARGE.because(subject.title()
                    + " can have no further version, as the limit is " + VERSIONS_MAX + "; delete some permanently");
        }
        return last + 1;
    }

    private SchemaId nextId(SchemaRegistryImage image) {
        int highest = Math.max(image.highestId(subject.context()), image.highestId(SchemaRegistryImage.ALL_CONTEXTS));
        if (highest == Integer.MAX_VALUE) {
            throw SchemaRegistryErrorCode.NOT_PERMITTED.because(
                    subject.wholeContext().title() + " has used its last id; register in another context");
        }
        return new SchemaId(subject.context(), highest + 1);
    }

    private void checkReferences(SchemaRegistryImage image, SchemaDefinition definition) {
        for (SchemaReference reference : definition.references()) {
            SubjectAndVersion name = SubjectAndVersion.of(reference, subject.context());
            if (image.version(name).filter(Version::isDeleted).isPresent()) {
                throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                        "the schema refers to " + name + ", which is deleted");
            }
        }
    }

    /** Returns the existing versions that would satisfy the request if they have its schema. */
    private List<Version> satisfying(List<Version> live, SchemaDefinition definition, SubjectSettings settings) {
        boolean namesLaterNumber = !live.isEmpty()
                && SchemaDataContractFields.property(definition, SchemaDataContractFields.VERSION)
                        .equals(Optional.of(Long.toString(live.getLast().name().number() + 1L)));
        boolean mustBeLatest = settings.mode() != SubjectSettings.Mode.IMPORT
                && (version == SchemaVersion.LATEST || requested.text().isEmpty() || namesLaterNumber);
        return live.stream()
                .skip(mustBeLatest ? Math.max(0, live.size() - 1) : 0)
                .filter(one -> (id == 0 || one.idNumber() == id)
                        && (version <= 0 || one.name().number() == version))
                .toList();
    }

    /** The subject's own deleted versions come first, as an import may have given one schema two ids. */
    private Optional<Schema> equalSchema(
            SchemaRegistryImage image, SchemaDefinition definition, String fingerprint, CachingSchemaParser parsed) {
        Stream<Schema> deleted = image.versionsOf(subject).reversed().stream()
                .filter(Version::isDeleted)
                .flatMap(one -> image.schema(one.id()).stream());
        return Stream.of(deleted, image.candidates(definition.text()), image.candidates(fingerprint))
                .flatMap(schemas -> schemas)
                .filter(schema -> schema.id().context().equals(subject.context()))
                .filter(schema -> differsAtMostInText(schema.definition(), definition))
                .filter(schema -> schema.definition().text().equals(definition.text())
                        || parsed.fingerprintOf(image, schema).equals(fingerprint))
                .findFirst();
    }

    private static boolean differsAtMostInText(SchemaDefinition one, SchemaDefinition other) {
        return one.type().equals(other.type())
                && SchemaSearch.hasSameReferences(one, other)
                && SchemaDataContractFields.haveSameNumber(one, other)
                && SchemaDataContractFields.areEquivalent(one.metadata(), other.metadata())
                && SchemaDataContractFields.areEquivalent(one.ruleSet(), other.ruleSet());
    }

    private SchemaRegistryWriteResult<SchemaVersion> imported(
            SchemaRegistryImage image, SchemaDefinition definition, int number) {
        if (id == 0) {
            throw SchemaRegistryErrorCode.NOT_PERMITTED.because(subject.title()
                    + " is in the mode IMPORT, where a schema must bring its id; or set the mode to READWRITE");
        }
        SubjectAndVersion name = new SubjectAndVersion(subject, number);
        if (image.version(name).filter(taken -> taken.idNumber() != id).isPresent()) {
            throw SchemaRegistryErrorCode.NOT_PERMITTED.because(name + " has another id");
        }
        String text = CachingSchemaParser.parseLeniently(image, subject.context(), definition)
                .text();
        SchemaDefinition stored = definition.withText(text);
        Schema schema = new Schema(new SchemaId(subject.context(), id), guidOf(stored), stored, "");
        return adding(image, SchemaRegistryMerge.keptFor(image, schema), number);
    }

    private SchemaRegistryWriteResult<SchemaVersion> adding(SchemaRegistryImage image, Schema schema, int number) {
        Version added =
                new Version(new SubjectAndVersion(subject, number), schema.id().number(), false);
        List<SchemaRegistryRecord> records = new ArrayList<>();
        if (schema.id().number() > image.highestId(subject.context())) {
            records.add(new SchemaRegistryRecord.HighestId(schema.id()));
        }
        if (!image.has(schema)) {
            records.add(schema);
        }
        records.add(added);
        return SchemaRegistryWriteResult.adding(
                image, records, image.apply(records).describe(added));
    }

    /** An MD5 of the text, of each reference's name, subject and version, and of the metadata and rules. */
    static String guidOf(SchemaDefinition definition) {
        MessageDigest md5;
        try {
            md5 = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has MD5", missing);
        }
        md5.update(definition.text().getBytes(StandardCharsets.UTF_8));
        for (SchemaReference reference : definition.references()) {
            md5.update((reference.name() + reference.subject()).getBytes(StandardCharsets.UTF_8));
            md5.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, reference.version()));
        }
        ByteBuffer digest = ByteBuffer.wrap(
                md5.digest((definition.metadata() + definition.ruleSet()).getBytes(StandardCharsets.UTF_8)));
        return new UUID(digest.getLong(), digest.getLong()).toString();
    }
}
