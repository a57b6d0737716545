package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.registry.RegistryRecord.Schema;
import io.lograft.broker.schema.registry.RegistryRecord.Version;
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
 * Looks up schemas and versions in a {@link RegistryImage} by subject, id or content, with the semantics and not-found
 * errors of Confluent's API.
 */
public final class SchemaSearch {
    /** Whether a request sees live versions, soft-deleted ones, or both. */
    public enum Sight implements Predicate<Version> {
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
    public static List<Version> versions(RegistryImage image, SubjectName subject, Sight sight) {
        List<Version> versions =
                image.versionsOf(subject).stream().filter(sight).toList();
        if (versions.isEmpty()) {
            throw RegistryFault.NO_SUBJECT.because(subject.title() + " is not found");
        }
        return versions;
    }

    /** Returns one version, whose number may be {@link SchemaVersion#LATEST}. Throws if it is not found. */
    public static Version version(RegistryImage image, VersionName name, Sight sight) {
        if (name.number() < 1 && name.number() != SchemaVersion.LATEST) {
            throw RegistryFault.INVALID_VERSION.because(
                    "a version is a number from 1 on, or latest, and not " + name.number());
        }
        return image.version(name).filter(sight).orElseGet(() -> {
            List<Version> versions = versions(image, name.subject(), sight);
            if (name.number() != SchemaVersion.LATEST) {
                throw RegistryFault.NO_VERSION.because(name + " is not found");
            }
            return versions.getLast();
        });
    }

    /** Returns each subject's newest version that passes the filter. */
    public static Collection<Version> latestOfEach(RegistryImage image, Sight sight) {
        Map<SubjectName, Version> latest = new LinkedHashMap<>();
        image.allVersions()
                .filter(sight)
                .forEach(version -> latest.put(version.name().subject(), version));
        return latest.values();
    }

    /**
     * The schema that a record of this subject means by an id. A subject of the default context may also stand for its
     * namesake in another one. Otherwise the subject only names the context, and may be empty.
     */
    public static Optional<Schema> byId(RegistryImage image, int number, SubjectName hint) {
        Optional<Schema> own = image.schema(new SchemaId(hint.context(), number));
        if (hint.isContext() || !hint.context().equals(SubjectName.DEFAULT_CONTEXT)) {
            return own;
        }
        return namesakes(image, hint)
                .flatMap(subject -> Stream.of(subject, subject.replaced(number)))
                .flatMap(subject -> image.usesOf(new SchemaId(subject.context(), number), subject).stream())
                .findFirst()
                .flatMap(use -> image.schema(use.id()))
                .or(() -> own);
    }

    /** The subject itself and, if it names no context, those of the same name in the other contexts. */
    public static Stream<SubjectName> namesakes(RegistryImage image, SubjectName subject) {
        return subject.context().equals(SubjectName.DEFAULT_CONTEXT)
                ? image.contexts().stream().map(context -> new SubjectName(context, subject.name()))
                : Stream.of(subject);
    }

    /** Returns the newest version that has this schema, matching by text or else by fingerprint. */
    public static Optional<Version> byContent(
            RegistryImage image, List<Version> versions, SchemaDefinition asked, ParsedSchemas parsed) {
        Function<Version, Schema> schemaOf =
                version -> image.schema(version.id()).orElseThrow();
        boolean hasNumber =
                SchemaMetadata.property(asked, SchemaMetadata.VERSION).isPresent();
        List<Version> alike = versions.reversed().stream()
                .filter(version -> isAlike(schemaOf.apply(version).definition(), asked))
                .sorted(Comparator.comparing(version -> hasNumber
                        && !SchemaMetadata.haveSameNumber(
                                schemaOf.apply(version).definition(), asked)))
                .toList();
        Optional<Version> byText = alike.stream()
                .filter(version -> isWrittenAs(schemaOf.apply(version).definition(), asked))
                .findFirst();
        if (byText.isPresent() || alike.isEmpty()) {
            return byText;
        }
        // An imported schema may be past the limit, and a descriptor is larger than its text. Nothing else is worth
        // parsing.
        if (alike.stream()
                .allMatch(
                        version -> schemaOf.apply(version).definition().text().length() < SchemaLimits.BYTES_MAX / 4)) {
            ParsedSchemas.checkSize(asked);
        }
        String meaning = ParsedSchemas.leniently(image, alike.getFirst().id().context(), asked)
                .meaning();
        return alike.stream()
                .filter(version ->
                        parsed.meaningOf(image, schemaOf.apply(version)).equals(meaning))
                .findFirst();
    }

    /** What a client leaves out matches anything. A schema without references may have their types inline. */
    private static boolean isAlike(SchemaDefinition stored, SchemaDefinition asked) {
        return stored.type().equals(asked.type())
                && (asked.references().isEmpty() || hasSameReferences(stored, asked))
                && (asked.metadata().isEmpty() || SchemaMetadata.meanTheSame(asked.metadata(), stored.metadata()))
                && (asked.ruleSet().isEmpty() || SchemaMetadata.meanTheSame(asked.ruleSet(), stored.ruleSet()));
    }

    private static boolean isWrittenAs(SchemaDefinition stored, SchemaDefinition asked) {
        return stored.text().equals(asked.text()) && hasSameReferences(stored, asked);
    }

    static boolean hasSameReferences(SchemaDefinition one, SchemaDefinition other) {
        return Set.copyOf(one.references()).equals(Set.copyOf(other.references()));
    }

    /** A client's schema as it is stored and compared. Each reference to a latest version gets its number. */
    public static SchemaDefinition normalized(RegistryImage image, String context, SchemaDefinition asked) {
        if (asked.text().length() > 2 * SchemaLimits.BYTES_MAX) {
            throw RegistryFault.TOO_LARGE.because("a schema may have " + SchemaLimits.BYTES_MAX + " bytes");
        }
        if (asked.references().size() > SchemaLimits.REFERENCES_MAX) {
            throw RegistryFault.INVALID_SCHEMA.because(
                    "a schema may have " + SchemaLimits.REFERENCES_MAX + " references");
        }
        // Tools that put a file into a request keep the byte order mark that some editors write.
        String text = asked.text().startsWith("\uFEFF") ? asked.text().substring(1) : asked.text();
        return SchemaMetadata.normalized(asked.withText(text)
                .withReferences(asked.references().stream()
                        .map(reference -> numbered(image, context, reference))
                        .toList()));
    }

    private static SchemaReference numbered(RegistryImage image, String context, SchemaReference reference) {
        if (reference.version() != SchemaVersion.LATEST) {
            return reference;
        }
        return image.versionsOf(SubjectName.parse(reference.subject(), context)).reversed().stream()
                .filter(Sight.LIVE)
                .findFirst()
                .map(latest -> new SchemaReference(
                        reference.name(), reference.subject(), latest.name().number()))
                .orElse(reference);
    }
}
