package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.registry.SchemaRegistryRecord.Config;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * An immutable, indexed snapshot of the schema registry's schemas, versions and settings, built from the records of
 * {@code __schemas}.
 */
public final class SchemaRegistryImage {
    public static final SchemaRegistryImage EMPTY = new SchemaRegistryImage();

    /** The pseudo-context that records the ids skipped by a {@link SchemaIdJump}. */
    static final String ALL_CONTEXTS = "*";

    /** The overhead of an entry beyond its texts, for its objects and index entries. */
    private static final int ENTRY_BYTES = 400;

    // Only apply() assigns these, in a copy that is not shared yet.
    private TreePMap<SchemaId, Schema> schemas = TreePMap.<SchemaId, Schema>empty();
    private TreePMap<SubjectAndVersion, Version> versions = TreePMap.<SubjectAndVersion, Version>empty();
    private TreePMap<SubjectName, Config> configs = TreePMap.<SubjectName, Config>empty();
    private TreePMap<String, Integer> highestIds = TreePMap.<String, Integer>empty();
    private ImmutableSortedMultimap<SchemaId, SubjectAndVersion> uses = ImmutableSortedMultimap.empty();
    private ImmutableSortedMultimap<SubjectAndVersion, SchemaId> referrers = ImmutableSortedMultimap.empty();
    private ImmutableSortedMultimap<String, SchemaId> byGuid = ImmutableSortedMultimap.empty();

    /** By the hash of the text, and by that of the fingerprint. */
    private ImmutableSortedMultimap<Integer, SchemaId> byHash = ImmutableSortedMultimap.empty();

    private long sizeBytes;

    private SchemaRegistryImage() {}

    private SchemaRegistryImage(SchemaRegistryImage former) {
        schemas = former.schemas;
        versions = former.versions;
        configs = former.configs;
        highestIds = former.highestIds;
        uses = former.uses;
        referrers = former.referrers;
        byGuid = former.byGuid;
        byHash = former.byHash;
        sizeBytes = former.sizeBytes;
    }

    /** The image after these records. It is the same object if there are none. */
    public SchemaRegistryImage apply(List<SchemaRegistryRecord> records) {
        if (records.isEmpty()) {
            return this;
        }
        SchemaRegistryImage next = new SchemaRegistryImage(this);
        for (SchemaRegistryRecord record : records) {
            switch (record) {
                case Schema schema -> next.put(schema);
                case SchemaRegistryRecord.NoSchema(SchemaId id) -> next.remove(id);
                case Version version -> next.put(version);
                case SchemaRegistryRecord.NoVersion(SubjectAndVersion name) -> next.remove(name);
                case Config config -> next.put(config);
                case SchemaRegistryRecord.HighestId(SchemaId id) ->
                    next.highestIds = next.highestIds.plus(id.context(), id.number());
            }
        }
        return next;
    }

    /**
     * Returns this image without the versions whose schema is missing, as after a damaged range of the log was given up. It is
     * the same object if there are none.
     *
     * @param ids the schemas to check
     */
    public SchemaRegistryImage withoutDanglingVersions(Set<SchemaId> ids) {
        return apply(ids.stream()
                .filter(id -> !schemas.containsKey(id))
                .flatMap(id -> uses.of(id).stream())
                .<SchemaRegistryRecord>map(SchemaRegistryRecord.NoVersion::new)
                .toList());
    }

    private void put(Schema schema) {
        SchemaId id = schema.id();
        remove(id);
        schemas = schemas.plus(id, schema);
        byGuid = byGuid.plus(schema.guid(), id);
        hashesOf(schema).forEach(hash -> byHash = byHash.plus(hash, id));
        referredBy(schema).forEach(referred -> referrers = referrers.plus(referred, id));
        sizeBytes += sizeOf(schema);
    }

    private void remove(SchemaId id) {
        schema(id).ifPresent(schema -> {
            schemas = schemas.minus(id);
            byGuid = byGuid.minus(schema.guid(), id);
            hashesOf(schema).forEach(hash -> byHash = byHash.minus(hash, id));
            referredBy(schema).forEach(referred -> referrers = referrers.minus(referred, id));
            sizeBytes -= sizeOf(schema);
        });
    }

    private void put(Version version) {
        remove(version.name());
        versions = versions.plus(version.name(), version);
        uses = uses.plus(version.id(), version.name());
        sizeBytes += sizeOf(version.name().subject());
    }

    private void remove(SubjectAndVersion name) {
        version(name).ifPresent(version -> {
            versions = versions.minus(name);
            uses = uses.minus(version.id(), name);
            sizeBytes -= sizeOf(name.subject());
        });
    }

    private void put(Config config) {
        SubjectName owner = config.owner();
        sizeBytes -= configs.containsKey(owner) ? sizeOf(configs.get(owner)) : 0;
        sizeBytes += config.settings().isEmpty() ? 0 : sizeOf(config);
        configs = config.settings().isEmpty() ? configs.minus(owner) : configs.plus(owner, config);
    }

    private static Stream<Integer> hashesOf(Schema schema) {
        return Stream.of(schema.definition().text(), schema.fingerprint())
                .filter(text -> !text.isEmpty())
                .map(String::hashCode);
    }

    /** The versions that a schema itself names. */
    public static Stream<SubjectAndVersion> referredBy(Schema schema) {
        return schema.definition().references().stream()
                .map(reference -> SubjectAndVersion.of(reference, schema.id().context()));
    }

    private static long sizeOf(Schema schema) {
        SchemaDefinition definition = schema.definition();
        return definition.references().stream()
                        .mapToLong(one -> ENTRY_BYTES
                                + one.name().length()
                                + one.subject().length())
                        .sum()
                + ENTRY_BYTES
                + definition.text().length()
                + definition.metadata().length()
                + definition.ruleSet().length();
    }

    private static long sizeOf(Config config) {
        return sizeOf(config.owner())
                + config.settings().values().stream().mapToLong(String::length).sum();
    }

    private static long sizeOf(SubjectName subject) {
        return (long) ENTRY_BYTES + subject.context().length() + subject.name().length();
    }

    public Optional<Schema> schema(SchemaId id) {
        return Optional.ofNullable(schemas.get(id));
    }

    /** The schema with the next higher id in the same context. */
    Optional<Schema> schemaAfter(SchemaId id) {
        return Stream.iterate(schemas.higherKey(id), Objects::nonNull, schemas::higherKey)
                .filter(next -> next.context().equals(id.context()))
                .findFirst()
                .map(schemas::get);
    }

    /**
     * Several contexts, or several ids of an imported registry, may have the same GUID. Schemas that refer to replaced
     * versions come last, because their source now means the newer ones by that GUID.
     */
    public List<Schema> schemasWithGuid(String guid) {
        return byGuid.of(guid).stream()
                .map(schemas::get)
                .sorted(Comparator.comparing(ReplacedSchemaVersionMover::areUsedBy))
                .toList();
    }

    /** Includes all schemas that have this text or this fingerprint. */
    Stream<Schema> candidates(String textOrFingerprint) {
        return byHash.of(textOrFingerprint.hashCode()).stream().map(schemas::get);
    }

    public Optional<Version> version(SubjectAndVersion name) {
        return Optional.ofNullable(versions.get(name));
    }

    /** Returns a subject's versions in ascending order, including soft-deleted ones. */
    public List<Version> versionsOf(SubjectName subject) {
        return List.copyOf(versions.subMap(
                        new SubjectAndVersion(subject, 0),
                        true,
                        new SubjectAndVersion(subject, Integer.MAX_VALUE),
                        true)
                .values());
    }

    /** Returns all versions, including soft-deleted ones, ordered by context, subject and number. */
    public Stream<Version> allVersions() {
        return versions.values().stream();
    }

    /** The versions that have this id, with the softly deleted ones. */
    public List<Version> usesOf(SchemaId id) {
        return uses.of(id).stream().map(versions::get).toList();
    }

    /**
     * Returns one subject's versions that have this id. It stays fast even if thousands of other subjects have the id
     * too.
     */
    public List<Version> usesOf(SchemaId id, SubjectName subject) {
        return uses
                .of(id)
                .subSet(
                        new SubjectAndVersion(subject, 0),
                        true,
                        new SubjectAndVersion(subject, Integer.MAX_VALUE),
                        true)
                .stream()
                .map(versions::get)
                .toList();
    }

    /** The schemas that name this version among their references. */
    public SortedSet<SchemaId> referrersOf(SubjectAndVersion name) {
        return referrers.of(name);
    }

    /** Returns the settings of exactly this subject or context, without inherited ones. */
    public Map<String, String> settingsOf(SubjectName owner) {
        return configs.containsKey(owner) ? configs.get(owner).settings() : Map.of();
    }

    /** Returns the subjects and contexts that have settings of their own. */
    public Set<SubjectName> configuredNames() {
        return configs.keySet();
    }

    /** 0 for a context that has never had a schema. */
    public int highestId(String context) {
        return highestIds.getOrDefault(context, 0);
    }

    /** The names that have a {@link #highestId}, ascending. {@link #ALL_CONTEXTS} may be among them. */
    Set<String> idOwners() {
        return highestIds.keySet();
    }

    /** The default context, and those that have had a schema. */
    public SortedSet<String> contexts() {
        SortedSet<String> contexts = new TreeSet<>(highestIds.keySet());
        contexts.add(SubjectName.DEFAULT_CONTEXT);
        contexts.remove(ALL_CONTEXTS);
        return contexts;
    }

    /** A version together with its schema. */
    public SchemaVersion describe(Version version) {
        Schema schema = schemas.get(version.id());
        return new SchemaVersion(
                version.name().subject().toString(),
                version.name().number(),
                version.idNumber(),
                schema.guid(),
                schema.definition(),
                version.isDeleted());
    }

    /** Returns true if applying the record would change nothing. */
    public boolean has(SchemaRegistryRecord record) {
        return switch (record) {
            case Schema schema -> schema.equals(schemas.get(schema.id()));
            case SchemaRegistryRecord.NoSchema(SchemaId id) -> !schemas.containsKey(id);
            case Version version -> version.equals(versions.get(version.name()));
            case SchemaRegistryRecord.NoVersion(SubjectAndVersion name) -> !versions.containsKey(name);
            case Config config -> config.settings().equals(settingsOf(config.owner()));
            case SchemaRegistryRecord.HighestId(SchemaId id) -> highestId(id.context()) == id.number();
        };
    }

    /** Returns the records that rebuild this image. Every prefix of the list is a consistent registry too. */
    public List<SchemaRegistryRecord> toRecords() {
        List<SchemaRegistryRecord> records = new ArrayList<>();
        highestIds.forEach((context, id) -> records.add(new SchemaRegistryRecord.HighestId(new SchemaId(context, id))));
        records.addAll(schemas.values());
        records.addAll(versions.values());
        records.addAll(configs.values());
        return records;
    }

    public int schemaCount() {
        return schemas.size();
    }

    public int versionCount() {
        return versions.size();
    }

    /** The size that {@link SchemaRegistryWriteResult#SIZE_BYTES_MAX} limits. */
    public long sizeBytes() {
        return sizeBytes;
    }
}
