package io.lograft.broker.schema.service;

import io.lograft.access.Operation;
import io.lograft.broker.access.Caller;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaCompatibilityResult;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.broker.schema.registry.SchemaSearch;
import io.lograft.broker.schema.registry.SchemaSearch.VersionFilter;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectCompatibilityChecker;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaVersion;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Authorizes and serves queries to the schema registry, which is stored in the topic {@code __schemas}. A lookup of a
 * schema id that this broker already knows is served from memory, even if the topic has no leader. Other queries first
 * read the topic to its end, so they see every change that any broker has acknowledged. Thread-safe.
 */
public record SchemaRegistryReadService(SchemaRegistryStore store, SchemaTaskExecutor work) {
    /**
     * The settings of a subject or a context.
     *
     * @param effective with those of the context, and the defaults
     */
    public record Settings(Map<String, String> own, Map<String, String> effective) {}

    /**
     * Returns the schema with this id, under the hinted subject if that has the id, or else under another. The hint may
     * be empty.
     */
    public SchemaVersion byId(Caller caller, int number, SubjectName hint) {
        Supplier<SchemaVersion> fresh = () -> byId(caller, store.current(), number, hint);
        SchemaRegistryImage image = store.image();
        Optional<Schema> known = SchemaSearch.byId(image, number, hint);
        if (known.isEmpty()) {
            return fresh.get();
        }
        // A version that this broker has not read yet may authorize the caller, or name another context.
        SubjectAuthorizer authorizer = new SubjectAuthorizer(caller);
        boolean isCertain = image.usesOf(known.get().id()).stream()
                .filter(authorizer::maySee)
                .anyMatch(use -> image.contexts().size() == 1
                        || hint.isContext()
                        || use.name().subject().name().equals(hint.name()));
        Supplier<SchemaVersion> fromMemory = () -> shown(caller, image, known.get(), hint);
        return isCertain ? fromMemory.get() : freshOrCached(fresh, () -> Optional.of(fromMemory.get()));
    }

    private static SchemaVersion byId(Caller caller, SchemaRegistryImage image, int number, SubjectName hint) {
        return shown(caller, image, SchemaSearch.byId(image, number, hint).orElseThrow(() -> noSchema(number)), hint);
    }

    public SchemaVersion byGuid(Caller caller, String guid) {
        String key = guid.toLowerCase(Locale.ROOT);
        SchemaRegistryImage image =
                visibleWithGuid(caller, store.image(), key).isEmpty() ? store.current() : store.image();
        Schema schema = Stream.concat(visibleWithGuid(caller, image, key).stream(), image.schemasWithGuid(key).stream())
                .findFirst()
                .orElseThrow(() -> noSchema(guid));
        return shown(caller, image, schema, SubjectName.parse(""));
    }

    /** Returns the ids with this GUID that the caller may see. Throws if there are none. */
    public List<SchemaId> idsOfGuid(Caller caller, String guid) {
        List<Schema> schemas = visibleWithGuid(caller, store.current(), guid.toLowerCase(Locale.ROOT));
        if (schemas.isEmpty()) {
            throw noSchema(guid);
        }
        return schemas.stream().map(Schema::id).toList();
    }

    private static List<Schema> visibleWithGuid(Caller caller, SchemaRegistryImage image, String guid) {
        SubjectAuthorizer authorizer = new SubjectAuthorizer(caller);
        return image.schemasWithGuid(guid).stream()
                .filter(schema -> image.usesOf(schema.id()).stream().anyMatch(authorizer::maySee))
                .toList();
    }

    private static SchemaRegistryException noSchema(Object id) {
        return SchemaRegistryErrorCode.NO_SCHEMA.because("schema " + id + " is not found");
    }

    private static SchemaVersion shown(Caller caller, SchemaRegistryImage image, Schema schema, SubjectName hint) {
        SubjectAuthorizer authorizer = new SubjectAuthorizer(caller);
        authorizer.authorizeSchema(image, schema.id());
        return image.usesOf(schema.id()).stream()
                .filter(authorizer::maySee)
                .min(Comparator.comparing(
                                (Version use) -> !use.name().subject().name().equals(hint.name()))
                        .thenComparing(Version::isDeleted))
                .map(image::describe)
                .orElseGet(() -> new SchemaVersion(
                        new SubjectName(schema.id().context(), "").toString(),
                        0,
                        schema.id().number(),
                        schema.guid(),
                        schema.definition(),
                        false));
    }

    /** The versions that have an id, and that the caller may see. */
    public List<SchemaVersion> usesOfId(Caller caller, int number, SubjectName hint, VersionFilter versionFilter) {
        SchemaRegistryImage image = store.current();
        SchemaId id = SchemaSearch.byId(image, number, hint)
                .orElseThrow(() -> noSchema(number))
                .id();
        new SubjectAuthorizer(caller).authorizeSchema(image, id);
        return visible(caller, image, image.usesOf(id).stream().filter(versionFilter));
    }

    /** The versions of all subjects that the caller may see, by context, subject and number. */
    public List<SchemaVersion> all(Caller caller, VersionFilter versionFilter) {
        SchemaRegistryImage image = store.current();
        return visible(caller, image, image.allVersions().filter(versionFilter));
    }

    /** Returns the newest version of each subject that the caller may see. */
    public List<SchemaVersion> latestOfEach(Caller caller, VersionFilter versionFilter) {
        SchemaRegistryImage image = store.current();
        return visible(caller, image, SchemaSearch.latestOfEach(image, versionFilter).stream());
    }

    private static List<SchemaVersion> visible(Caller caller, SchemaRegistryImage image, Stream<Version> versions) {
        return versions.filter(new SubjectAuthorizer(caller)::maySee)
                .map(image::describe)
                .toList();
    }

    public SortedSet<String> contexts() {
        return store.current().contexts();
    }

    /** Returns a subject's versions in ascending order. Throws if there are none. */
    public List<SchemaVersion> versions(Caller caller, SubjectName requested, VersionFilter versionFilter) {
        SchemaRegistryImage image = store.current();
        SubjectName subject =
                new SubjectAuthorizer(caller).resolveAliasAndAuthorize(image, Operation.DESCRIBE, requested);
        return SchemaSearch.versions(image, subject, versionFilter).stream()
                .map(image::describe)
                .toList();
    }

    public SchemaVersion version(Caller caller, SubjectAndVersion requested, VersionFilter versionFilter) {
        Function<SchemaRegistryImage, SchemaVersion> search =
                image -> image.describe(version(caller, image, requested, versionFilter));
        // Clients fetch the references of a schema by their numbers, and must be able to do so without a leader too.
        SchemaRegistryImage known = store.image();
        return freshOrCached(
                () -> search.apply(store.current()),
                () -> known.version(resolveVersion(caller, known, requested, versionFilter))
                        .filter(versionFilter)
                        .map(present -> search.apply(known)));
    }

    private static Version version(
            Caller caller, SchemaRegistryImage image, SubjectAndVersion requested, VersionFilter versionFilter) {
        SubjectAndVersion name = resolveVersion(caller, image, requested, versionFilter);
        new SubjectAuthorizer(caller).authorizeVersion(image, name);
        return SchemaSearch.version(image, name, versionFilter);
    }

    /** A consumer knows no context, so a version that the default context lacks is looked for in the others. */
    private static SubjectAndVersion resolveVersion(
            Caller caller, SchemaRegistryImage image, SubjectAndVersion requested, VersionFilter versionFilter) {
        SubjectName own = SubjectSettings.resolveAlias(image, requested.subject());
        return SchemaSearch.sameNameInAllContexts(image, own)
                .map(subject -> new SubjectAndVersion(subject, requested.number()))
                .filter(name -> name.number() == SchemaVersion.LATEST
                        ? image.versionsOf(name.subject()).stream().anyMatch(versionFilter)
                        : image.version(name).isPresent())
                .filter(name -> name.subject().equals(own) || new SubjectAuthorizer(caller).mayRead(image, name))
                .findFirst()
                .orElse(new SubjectAndVersion(own, requested.number()));
    }

    /** The ids of the schemas that refer to a version, and have a version that is not deleted. */
    public List<Integer> referrers(Caller caller, SubjectAndVersion requested) {
        SchemaRegistryImage image = store.current();
        return image
                .referrersOf(version(caller, image, requested, VersionFilter.WITH_DELETED)
                        .name())
                .stream()
                .filter(id -> image.usesOf(id).stream().anyMatch(VersionFilter.LIVE))
                .map(SchemaId::number)
                .toList();
    }

    /** The version that has this schema, or one with the same meaning. */
    public SchemaVersion lookUp(
            Caller caller, SubjectName requested, SchemaDefinition definition, VersionFilter versionFilter) {
        return freshOrCached(
                () -> {
                    SchemaRegistryImage image = store.current();
                    return lookUp(caller, image, SchemaRegistrationRequest.of(requested, definition), versionFilter)
                            .orElseThrow(() -> {
                                SubjectName subject = SubjectSettings.resolveAlias(image, requested);
                                var unused = SchemaSearch.versions(image, subject, versionFilter);
                                return SchemaRegistryErrorCode.NO_SCHEMA.because(
                                        subject.title() + " does not have this schema");
                            });
                },
                () -> lookUp(
                        caller, store.image(), SchemaRegistrationRequest.of(requested, definition), versionFilter));
    }

    private Optional<SchemaVersion> lookUp(
            Caller caller,
            SchemaRegistryImage image,
            SchemaRegistrationRequest requested,
            VersionFilter versionFilter) {
        SubjectAuthorizer authorizer = new SubjectAuthorizer(caller);
        SubjectName own = authorizer.resolveAliasAndAuthorize(image, Operation.DESCRIBE, requested.subject());
        return SchemaSearch.sameNameInAllContexts(image, own)
                .filter(subject ->
                        subject.equals(own) || (!image.versionsOf(subject).isEmpty() && authorizer.maySee(subject)))
                .flatMap(subject -> lookUp(image, subject, requested.requested(), versionFilter).stream())
                .findFirst();
    }

    private Optional<SchemaVersion> lookUp(
            SchemaRegistryImage image, SubjectName subject, SchemaDefinition requested, VersionFilter versionFilter) {
        // A version that is not deleted comes last, so it is preferred.
        List<Version> versions = image.versionsOf(subject).stream()
                .filter(versionFilter)
                .sorted(Comparator.comparing(version -> !version.isDeleted()))
                .toList();
        return work.run(parsed -> SchemaSearch.byContent(
                        image, versions, SchemaSearch.normalized(image, subject.context(), requested), parsed))
                .map(image::describe);
    }

    /** Compares with one version, or with those that a registration would if the number is 0. */
    public SchemaCompatibilityResult check(Caller caller, SubjectAndVersion requested, SchemaDefinition definition) {
        SchemaRegistryImage image = store.current();
        SubjectAuthorizer authorizer = new SubjectAuthorizer(caller);
        SubjectName subject = authorizer.resolveAliasAndAuthorize(image, Operation.DESCRIBE, requested.subject());
        authorizer.authorizeReferences(image, subject, definition);
        boolean isNew = image.versionsOf(subject).stream().noneMatch(VersionFilter.LIVE);
        if (requested.number() == 0 || (isNew && requested.number() == SchemaVersion.LATEST)) {
            return work.run(
                    parsed -> new SubjectCompatibilityChecker(image, subject, parsed).ofRegistration(definition));
        }
        SubjectAndVersion name = new SubjectAndVersion(subject, requested.number());
        if (isNew) {
            throw SchemaRegistryErrorCode.NO_VERSION.because(name + " is not found");
        }
        Version version = SchemaSearch.version(image, name, VersionFilter.LIVE);
        return work.run(parsed ->
                new SubjectCompatibilityChecker(image, subject, parsed).against(List.of(version), definition));
    }

    /**
     * Returns the settings of a subject or context. Those of a context need no permission, because every client needs
     * them.
     */
    public Settings settings(Caller caller, SubjectName owner) {
        if (!owner.isContext()) {
            new SubjectAuthorizer(caller).authorize(Operation.DESCRIBE, owner);
        }
        SchemaRegistryImage image = store.current();
        return new Settings(
                image.settingsOf(owner), SubjectSettings.of(image, owner).values());
    }

    /** Returns the version with its text in the form that the REST API's {@code format} parameter names. */
    public SchemaVersion inForm(SchemaVersion version, String form) {
        SchemaDefinition definition = version.definition();
        if (!Set.of("PROTOBUF serialized", "AVRO resolved").contains(definition.type() + " " + form)) {
            return version;
        }
        return version.withDefinition(definition.withText(
                work.run(parsed -> parsed.of(store.image(), schemaOf(version)).textIn(form))));
    }

    /** Parses a version that the caller has looked up, with its references. */
    public ParsedSchema parse(SchemaVersion version) {
        return work.run(parsed -> parsed.of(store.image(), schemaOf(version)));
    }

    private static Schema schemaOf(SchemaVersion version) {
        SchemaId id = new SchemaId(SubjectName.parse(version.subject()).context(), version.id());
        return new Schema(id, version.guid(), version.definition(), "");
    }

    /** Falls back on what this broker has in memory if the log cannot be read. */
    static <T> T freshOrCached(Supplier<T> fresh, Supplier<Optional<T>> fromMemory) {
        try {
            return fresh.get();
        } catch (SchemaRegistryException failed) {
            if (!failed.fault().code().isRetriable()) {
                throw failed;
            }
            return fromMemory.get().orElseThrow(() -> failed);
        }
    }
}
