package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaVersion;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Looks up schemas and versions in a {@link SchemaRegistryImage} by subject, id or content, with the semantics and
 * not-found errors of Confluent's API.
 */
public final class SchemaSearch {
    /** Whether a request sees live versions, soft-deleted ones, or both. */
    public enum VersionFilter implements Predicate<Version> {
        LIVE,
        WITH_DELETED,
        ONLY_DELETED;

        @Override
        public boolean test(Version version) {
            return this == WITH_DELETED || version.isDeleted() == (this == ONLY_DELETED);
        }
    }

    private SchemaSearch() {}

    /** Returns a subject's versions in ascending order. Throws if there are none. */
    public static List<Version> versions(SchemaRegistryImage image, SubjectName subject, VersionFilter versionFilter) {
        List<Version> versions =
                image.versionsOf(subject).stream().filter(versionFilter).toList();
        if (versions.isEmpty()) {
            throw SchemaRegistryErrorCode.NO_SUBJECT.because(subject.title() + " is not found");
        }
        return versions;
    }

    /** Returns one version, whose number may be {@link SchemaVersion#LATEST}. Throws if it is not found. */
    public static Version version(SchemaRegistryImage image, SubjectAndVersion name, VersionFilter versionFilter) {
        if (name.number() < 1 && name.number() != SchemaVersion.LATEST) {
            throw SchemaRegistryErrorCode.INVALID_VERSION.because(
                    "a version is a number from 1 on, or latest, and not " + name.number());
        }
        return image.version(name).filter(versionFilter).orElseGet(() -> {
            List<Version> versions = versions(image, name.subject(), versionFilter);
            if (name.number() != SchemaVersion.LATEST) {
                throw SchemaRegistryErrorCode.NO_VERSION.because(name + " is not found");
            }
            return versions.getLast();
        });
    }

    /** Returns each subject's newest version that passes the filter. */
    public static Collection<Version> latestOfEach(SchemaRegistryImage image, VersionFilter versionFilter) {
        Map<SubjectName, Version> latest = new LinkedHashMap<>();
        image.allVersions()
                .filter(versionFilter)
                .forEach(version -> latest.put(version.name().subject(), version));
        return latest.values();
    }

    /**
     * The schema that a record of this subject means by an id. A subject of the default context may also stand for its
     * namesake in another one. Otherwise the subject only names the context, and may be empty.
     */
    public static Optional<Schema> byId(SchemaRegistryImage image, int number, SubjectName hint) {
        Optional<Schema> own = image.schema(new SchemaId(hint.context(), number));
        if (hint.isContext() || !hint.context().equals(SubjectName.DEFAULT_CONTEXT)) {
            return own;
        }
        return sameNameInAllContexts(image, hint)
                .flatMap(subject -> Stream.of(subject, subject.replaced(number)))
                .flatMap(subject -> image.usesOf(new SchemaId(subject.context(), number), subject).stream())
                .findFirst()
                .flatMap(use -> image.schema(use.id()))
                .or(() -> own);
    }

    /** The subject itself and, if it names no context, those of the same name in the other contexts. */
    public static Stream<SubjectName> sameNameInAllContexts(SchemaRegistryImage image, SubjectName subject) {
        return subject.context().equals(SubjectName.DEFAULT_CONTEXT)
                ? image.contexts().stream().map(context -> new SubjectName(context, subject.name()))
                : Stream.of(subject);
    }

    /** Returns the newest version that has this schema, matching by text or else by fingerprint. */
    public static Optional<Version> byContent(
            SchemaRegistryImage image, List<Version> versions, SchemaDefinition requested, CachingSchemaParser parsed) {
        Function<Version, Schema> schemaOf =
                version -> image.schema(version.id()).orElseThrow();
        boolean hasNumber = SchemaDataContractFields.property(requested, SchemaDataContractFields.VERSION)
                .isPresent();
        List<Version> alike = versions.reversed().stream()
                .filter(version -> isAlike(schemaOf.apply(version).definition(), requested))
                .sorted(Comparator.comparing(version -> hasNumber
                        && !SchemaDataContractFields.haveSameNumber(
                                schemaOf.apply(version).definition(), requested)))
                .toList();
        Optional<Version> byText = alike.stream()
                .filter(version -> isWrittenAs(schemaOf.apply(version).definition(), requested))
                .findFirst();
        if (byText.isPresent() || alike.isEmpty()) {
            return byText;
        }
        // An imported schema may be past the limit, and a descriptor is larger than its text. Nothing else is worth
        // parsing.
        if (alike.stream()
                .allMatch(
                        version -> schemaOf.apply(version).definition().text().length() < SchemaLimits.BYTES_MAX / 4)) {
            CachingSchemaParser.checkSize(requested);
        }
        String fingerprint = CachingSchemaParser.parseLeniently(
                        image, alike.getFirst().id().context(), requested)
                .fingerprint();
        return alike.stream()
                .filter(version ->
                        parsed.fingerprintOf(image, schemaOf.apply(version)).equals(fingerprint))
                .findFirst();
    }

    /**
     * Returns whether a stored schema's attributes match the requested ones. An attribute that the request omits
     * matches anything. That includes references, because the requested schema may define the referenced types inline.
     */
    private static boolean isAlike(SchemaDefinition stored, SchemaDefinition requested) {
        return stored.type().equals(requested.type())
                && (requested.references().isEmpty() || hasSameReferences(stored, requested))
                && (requested.metadata().isEmpty()
                        || SchemaDataContractFields.areEquivalent(requested.metadata(), stored.metadata()))
                && (requested.ruleSet().isEmpty()
                        || SchemaDataContractFields.areEquivalent(requested.ruleSet(), stored.ruleSet()));
    }

    private static boolean isWrittenAs(SchemaDefinition stored, SchemaDefinition requested) {
        return stored.text().equals(requested.text()) && hasSameReferences(stored, requested);
    }

    static boolean hasSameReferences(SchemaDefinition one, SchemaDefinition other) {
        return Set.copyOf(one.references()).equals(Set.copyOf(other.references()));
    }

    /** A client's schema as it is stored and compared. Each reference to a latest version gets its number. */
    public static SchemaDefinition normalized(SchemaRegistryImage image, String context, SchemaDefinition requested) {
        if (requested.text().length() > 2 * SchemaLimits.BYTES_MAX) {
            throw SchemaRegistryErrorCode.TOO_LARGE.because("a schema may have " + SchemaLimits.BYTES_MAX + " bytes");
        }
        if (requested.references().size() > SchemaLimits.REFERENCES_MAX) {
            throw SchemaRegistryErrorCode.INVALID_SCHEMA.because(
                    "a schema may have " + SchemaLimits.REFERENCES_MAX + " references");
        }
        // Tools that put a file into a request keep the byte order mark that some editors write.
        String text = requested.text().startsWith("\uFEFF") ? requested.text().substring(1) : requested.text();
        return SchemaDataContractFields.normalized(requested
                .withText(text)
                .withReferences(requested.references().stream()
                        .map(reference -> numbered(image, context, reference))
                        .toList()));
    }

    private static SchemaReference numbered(SchemaRegistryImage image, String context, SchemaReference reference) {
        if (reference.version() != SchemaVersion.LATEST) {
            return reference;
        }
        return image.versionsOf(SubjectName.parse(reference.subject(), context)).reversed().stream()
                .filter(VersionFilter.LIVE)
                .findFirst()
                .map(latest -> new SchemaReference(
                        reference.name(), reference.subject(), latest.name().number()))
                .orElse(reference);
    }
}
