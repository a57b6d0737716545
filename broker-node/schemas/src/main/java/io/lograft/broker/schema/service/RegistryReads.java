package io.lograft.broker.schema.service;

import io.lograft.access.Operation;
import io.lograft.broker.access.Caller;
import io.lograft.broker.schema.format.Verdict;
import io.lograft.broker.schema.registry.CompatibilityCheck;
import io.lograft.broker.schema.registry.Registration;
import io.lograft.broker.schema.registry.RegistryException;
import io.lograft.broker.schema.registry.RegistryFault;
import io.lograft.broker.schema.registry.RegistryImage;
import io.lograft.broker.schema.registry.RegistryRecord.Schema;
import io.lograft.broker.schema.registry.RegistryRecord.Version;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaSearch;
import io.lograft.broker.schema.registry.SchemaSearch.Sight;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.broker.schema.registry.VersionName;
import io.lograft.broker.schema.store.SchemaStore;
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
 * Authorizes and serves queries to the schema registry. A known id is served from memory, even if {@code __schemas} has
 * no leader. Other queries first read that log to its end, so they see every change that any broker has acknowledged.
 * Thread-safe.
 */
public record RegistryReads(SchemaStore store, SchemaWork work) {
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
        RegistryImage image = store.image();
        Optional<Schema> known = SchemaSearch.byId(image, number, hint);
        if (known.isEmpty()) {
            return fresh.get();
        }
        // A version that this broker has not read yet may authorize the caller, or name another context.
        SubjectRights rights = new SubjectRights(caller);
        boolean isCertain = image.usesOf(known.get().id()).stream()
                .filter(rights::maySee)
                .anyMatch(use -> image.contexts().size() == 1
                        || hint.isContext()
                        || use.name().subject().name().equals(hint.name()));
        Supplier<SchemaVersion> fromMemory = () -> shown(caller, image, known.get(), hint);
        return isCertain ? fromMemory.get() : orWithoutLeader(fresh, () -> Optional.of(fromMemory.get()));
    }

    private static SchemaVersion byId(Caller caller, RegistryImage image, int number, SubjectName hint) {
        return shown(caller, image, SchemaSearch.byId(image, number, hint).orElseThrow(() -> noSchema(number)), hint);
    }

    public SchemaVersion byGuid(Caller caller, String guid) {
        String key = guid.toLowerCase(Locale.ROOT);
        RegistryImage image = visibleWithGuid(caller, store.image(), key).isEmpty() ? store.current() : store.image();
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

    private static List<Schema> visibleWithGuid(Caller caller, RegistryImage image, String guid) {
        SubjectRights rights = new SubjectRights(caller);
        return image.schemasWithGuid(guid).stream()
                .filter(schema -> image.usesOf(schema.id()).stream().anyMatch(rights::maySee))
                .toList();
    }

    private static RegistryException noSchema(Object id) {
        return RegistryFault.NO_SCHEMA.because("schema " + id + " is not found");
    }

    private static SchemaVersion shown(Caller caller, RegistryImage image, Schema schema, SubjectName hint) {
        SubjectRights rights = new SubjectRights(caller);
        rights.demandSchema(image, schema.id());
        return image.usesOf(schema.id()).stream()
                .filter(rights::maySee)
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
    public List<SchemaVersion> usesOfId(Caller caller, int number, SubjectName hint, Sight sight) {
        RegistryImage image = store.current();
        SchemaId id = SchemaSearch.byId(image, number, hint)
                .orElseThrow(() -> noSchema(number))
                .id();
        new SubjectRights(caller).demandSchema(image, id);
        return visible(caller, image, image.usesOf(id).stream().filter(sight));
    }

    /** The versions of all subjects that the caller may see, by context, subject and number. */
    public List<SchemaVersion> all(Caller caller, Sight sight) {
        RegistryImage image = store.current();
        return visible(caller, image, image.allVersions().filter(sight));
    }

    /** Returns the newest version of each subject that the caller may see. */
    public List<SchemaVersion> latestOfEach(Caller caller, Sight sight) {
        RegistryImage image = store.current();
        return visible(caller, image, SchemaSearch.latestOfEach(image, sight).stream());
    }

    private static List<SchemaVersion> visible(Caller caller, RegistryImage image, Stream<Version> versions) {
        return versions.filter(new SubjectRights(caller)::maySee)
                .map(image::describe)
                .toList();
    }

    public SortedSet<String> contexts() {
        return store.current().contexts();
    }

    /** Returns a subject's versions in ascending order. Throws if there are none. */
    public List<SchemaVersion> versions(Caller caller, SubjectName asked, Sight sight) {
        RegistryImage image = store.current();
        SubjectName subject = new SubjectRights(caller).demandBehindAlias(image, Operation.DESCRIBE, asked);
        return SchemaSearch.versions(image, subject, sight).stream()
                .map(image::describe)
                .toList();
    }

    public SchemaVersion version(Caller caller, VersionName asked, Sight sight) {
        Function<RegistryImage, SchemaVersion> search = image -> image.describe(version(caller, image, asked, sight));
        // Clients fetch the references of a schema by their numbers, and must be able to do so without a leader too.
        RegistryImage known = store.image();
        return orWithoutLeader(
                () -> search.apply(store.current()),
                () -> known.version(meant(caller, known, asked, sight))
                        .filter(sight)
                        .map(present -> search.apply(known)));
    }

    private static Version version(Caller caller, RegistryImage image, VersionName asked, Sight sight) {
        VersionName name = meant(caller, image, asked, sight);
        new SubjectRights(caller).demandVersion(image, name);
        return SchemaSearch.version(image, name, sight);
    }

    /** A consumer knows no context, so a version that the default context lacks is looked for in the others. */
    private static VersionName meant(Caller caller, RegistryImage image, VersionName asked, Sight sight) {
        SubjectName own = SubjectSettings.behindAlias(image, asked.subject());
        return SchemaSearch.namesakes(image, own)
                .map(subject -> new VersionName(subject, asked.number()))
                .filter(name -> name.number() == SchemaVersion.LATEST
                        ? image.versionsOf(name.subject()).stream().anyMatch(sight)
                        : image.version(name).isPresent())
                .filter(name -> name.subject().equals(own) || new SubjectRights(caller).mayRead(image, name))
                .findFirst()
                .orElse(new VersionName(own, asked.number()));
    }

    /** The ids of the schemas that refer to a version, and have a version that is not deleted. */
    public List<Integer> referrers(Caller caller, VersionName asked) {
        RegistryImage image = store.current();
        return image
                .referrersOf(version(caller, image, asked, Sight.WITH_DELETED).name())
                .stream()
                .filter(id -> image.usesOf(id).stream().anyMatch(Sight.LIVE))
                .map(SchemaId::number)
                .toList();
    }

    /** The version that has this schema, or one with the same meaning. */
    public SchemaVersion lookUp(Caller caller, SubjectName asked, SchemaDefinition definition, Sight sight) {
        return orWithoutLeader(
                () -> {
                    RegistryImage image = store.current();
                    return lookUp(caller, image, new Registration(asked, definition), sight)
                            .orElseThrow(() -> {
                                SubjectName subject = SubjectSettings.behindAlias(image, asked);
                                var unused = SchemaSearch.versions(image, subject, sight);
                                return RegistryFault.NO_SCHEMA.because(subject.title() + " does not have this schema");
                            });
                },
                () -> lookUp(caller, store.image(), new Registration(asked, definition), sight));
    }

    private Optional<SchemaVersion> lookUp(Caller caller, RegistryImage image, Registration asked, Sight sight) {
        SubjectRights rights = new SubjectRights(caller);
        SubjectName own = rights.demandBehindAlias(image, Operation.DESCRIBE, asked.subject());
        return SchemaSearch.namesakes(image, own)
                .filter(subject ->
                        subject.equals(own) || (!image.versionsOf(subject).isEmpty() && rights.maySee(subject)))
                .flatMap(subject -> lookUp(image, subject, asked.asked(), sight).stream())
                .findFirst();
    }

    private Optional<SchemaVersion> lookUp(
            RegistryImage image, SubjectName subject, SchemaDefinition asked, Sight sight) {
        // A version that is not deleted comes last, so it is preferred.
        List<Version> versions = image.versionsOf(subject).stream()
                .filter(sight)
                .sorted(Comparator.comparing(version -> !version.isDeleted()))
                .toList();
        return work.run(parsed -> SchemaSearch.byContent(
                        image, versions, SchemaSearch.normalized(image, subject.context(), asked), parsed))
                .map(image::describe);
    }

    /** Compares with one version, or with those that a registration would if the number is 0. */
    public Verdict check(Caller caller, VersionName asked, SchemaDefinition definition) {
        RegistryImage image = store.current();
        SubjectRights rights = new SubjectRights(caller);
        SubjectName subject = rights.demandBehindAlias(image, Operation.DESCRIBE, asked.subject());
        rights.demandReferences(image, subject, definition);
        boolean isNew = image.versionsOf(subject).stream().noneMatch(Sight.LIVE);
        if (asked.number() == 0 || (isNew && asked.number() == SchemaVersion.LATEST)) {
            return work.run(parsed -> new CompatibilityCheck(image, subject, parsed).ofRegistration(definition));
        }
        VersionName name = new VersionName(subject, asked.number());
        if (isNew) {
            throw RegistryFault.NO_VERSION.because(name + " is not found");
        }
        Version version = SchemaSearch.version(image, name, Sight.LIVE);
        return work.run(parsed -> new CompatibilityCheck(image, subject, parsed).against(List.of(version), definition));
    }

    /**
     * Returns the settings of a subject or context. Those of a context need no permission, because every client needs
     * them.
     */
    public Settings settings(Caller caller, SubjectName owner) {
        if (!owner.isContext()) {
            new SubjectRights(caller).demand(Operation.DESCRIBE, owner);
        }
        RegistryImage image = store.current();
        return new Settings(
                image.settingsOf(owner), SubjectSettings.of(image, owner).values());
    }

    /** Returns the version with its text in the form that the REST API's {@code format} parameter names. */
    public SchemaVersion inForm(SchemaVersion version, String form) {
        SchemaDefinition definition = version.definition();
        if (!Set.of("PROTOBUF serialized", "AVRO resolved").contains(definition.type() + " " + form)) {
            return version;
        }
        SchemaId id = new SchemaId(SubjectName.parse(version.subject()).context(), version.id());
        Schema schema = new Schema(id, version.guid(), definition, "");
        return version.withDefinition(definition.withText(
                work.run(parsed -> parsed.of(store.image(), schema).textIn(form))));
    }

    /** Falls back on what this broker has in memory if the log cannot be read. */
    static <T> T orWithoutLeader(Supplier<T> fresh, Supplier<Optional<T>> fromMemory) {
        try {
            return fresh.get();
        } catch (RegistryException failed) {
            if (!failed.fault().code().isRetriable()) {
                throw failed;
            }
            return fromMemory.get().orElseThrow(() -> failed);
        }
    }
}
