package io.lograft.broker.schema.registry;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Config;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.HighestId;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Merges the content of another schema registry into this cluster's registry, for an import, a mirror or a restore. The
 * schemas keep their ids. A merge removes no schema, and is not restricted by the registry's modes or compatibility
 * levels. Idempotent.
 *
 * @param foreign the other registry's records, ordered so that each schema precedes the subject versions that use it
 */
public record SchemaRegistryMerge(List<SchemaRegistryRecord> foreign) {
    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** Throws for content that cannot be stored. */
    public static SchemaRegistryMerge of(SchemaTransfer transfer) {
        if (transfer.versions().size() + transfer.configs().size() > SchemaTransfer.ITEMS_MAX) {
            throw SchemaRegistryErrorCode.TOO_LARGE.because(
                    "one call imports " + SchemaTransfer.ITEMS_MAX + " versions and configs at most");
        }
        List<SchemaRegistryRecord> records = new ArrayList<>();
        for (SchemaVersion one : transfer.versions()) {
            SubjectName subject = SubjectName.parse(one.subject());
            subject.checkSubject();
            Version version = new Version(new SubjectAndVersion(subject, one.version()), one.id(), one.isDeleted());
            if (one.id() < 1 || one.version() < 1) {
                throw SchemaRegistryErrorCode.INVALID_VERSION.because(
                        version.name() + " has the id " + one.id() + ", but ids and versions count from 1");
            }
            SchemaDefinition definition =
                    SchemaSearch.normalized(SchemaRegistryImage.EMPTY, subject.context(), one.definition());
            String guid = GUID.matcher(one.guid()).matches()
                    ? one.guid().toLowerCase(Locale.ROOT)
                    : SchemaRegistrationRequest.guidOf(definition);
            records.add(new Schema(version.id(), guid, definition, ""));
            records.add(version);
        }
        transfer.configs()
                .forEach((owner, settings) -> records.add(
                        new SubjectConfigChange(SubjectName.parse(owner), settings, true).appliedTo(Map.of())));
        return new SchemaRegistryMerge(records);
    }

    /** Throws if an id has another schema here, because records with that id would be misread. */
    public SchemaRegistryWriteResult<SchemaTransfer.Outcome> decide(SchemaRegistryImage image) {
        List<SchemaRegistryRecord> records = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        SchemaRegistryImage merged = image;
        for (SchemaRegistryRecord record : foreign) {
            SchemaTaskTimeoutException.throwIfInterrupted();
            List<SchemaRegistryRecord> all = new ArrayList<>();
            if (record instanceof Version version) {
                all.addAll(freeVersionName(version, merged, image, notes));
            }
            all.addAll(wantedFor(merged, record));
            for (SchemaRegistryRecord wanted : all) {
                if (!merged.has(wanted)) {
                    records.add(wanted);
                    merged = merged.apply(List.of(wanted));
                }
            }
        }
        long changedCount = records.stream()
                .filter(record -> record instanceof Version || record instanceof Config)
                .count();
        return SchemaRegistryWriteResult.adding(image, records, new SchemaTransfer.Outcome((int) changedCount, notes));
    }

    /**
     * Moves away a local version that has this name but another id. References use version names, so a name must mean
     * the same schema as at the source.
     */
    private List<SchemaRegistryRecord> freeVersionName(
            Version version, SchemaRegistryImage merged, SchemaRegistryImage before, List<String> notes) {
        Version present = merged.version(version.name()).orElse(version);
        if (present.idNumber() == version.idNumber()) {
            return List.of();
        }
        boolean isOlder =
                merged.version(ReplacedSchemaVersionMover.newName(version)).isPresent()
                        || (version.idNumber() < present.idNumber()
                                && before.schema(version.id()).isEmpty());
        if (isOlder) {
            throw SchemaRegistryErrorCode.NOT_PERMITTED.because(
                    version.name() + " has the id " + present.idNumber() + " in this cluster, and the older id "
                            + version.idNumber() + " at the source; delete that version permanently on one side");
        }
        notes.add(version.name() + " has the id " + version.idNumber() + " now. The id " + present.idNumber()
                + " has moved to "
                + ReplacedSchemaVersionMover.newName(present).subject().title());
        Set<Object> current =
                foreign.stream().map(SchemaRegistryMerge::identityOf).collect(Collectors.toSet());
        return ReplacedSchemaVersionMover.moving(merged, present, own -> current.contains(identityOf(own)));
    }

    private static Object identityOf(SchemaRegistryRecord record) {
        return switch (record) {
            case Schema schema -> schema.id();
            case Version version -> version.deleted();
            default -> record;
        };
    }

    private static List<SchemaRegistryRecord> wantedFor(SchemaRegistryImage image, SchemaRegistryRecord record) {
        return switch (record) {
            case Schema schema -> List.of(atLeast(image, schema.id()), keptFor(image, schema));
            case HighestId(SchemaId id) -> List.of(atLeast(image, id));
            case Version version -> List.of(version);
            case Config config -> {
                Map<String, String> settings = new HashMap<>(image.settingsOf(config.owner()));
                settings.putAll(config.settings());
                yield List.of(new Config(config.owner(), settings));
            }
            case SchemaRegistryRecord.NoSchema _, SchemaRegistryRecord.NoVersion _ -> List.of();
        };
    }

    private static HighestId atLeast(SchemaRegistryImage image, SchemaId id) {
        return new HighestId(new SchemaId(id.context(), Math.max(id.number(), image.highestId(id.context()))));
    }

    /** The schema that is to have the foreign one's id: the present one if both mean the same. */
    static Schema keptFor(SchemaRegistryImage image, Schema foreign) {
        Schema present = image.schema(foreign.id()).orElse(foreign);
        SchemaDefinition own = present.definition();
        if (own.equals(foreign.definition())) {
            return present;
        }
        if (ReplacedSchemaVersionMover.asRegistered(own)
                .equals(ReplacedSchemaVersionMover.asRegistered(foreign.definition()))) {
            // The source still has the schema, and so it says which versions the references mean.
            return new Schema(present.id(), present.guid(), foreign.definition(), present.fingerprint());
        }
        // Only an Avro schema's fingerprint covers its references.
        boolean refersAlike = own.type().equals(SchemaFormat.AVRO.name())
                || referredIds(image, present).equals(referredIds(image, foreign));
        CachingSchemaParser parsed = new CachingSchemaParser();
        String fingerprint = parsed.fingerprintOf(image, present);
        if (fingerprint.isEmpty()
                || !refersAlike
                || !own.type().equals(foreign.definition().type())
                || !fingerprint.equals(parsed.fingerprintOf(image, foreign))) {
            throw SchemaRegistryErrorCode.NOT_PERMITTED.because(
                    "the id " + foreign.id().number()
                            + " has another schema in this cluster; delete the subjects that have it permanently");
        }
        return present;
    }

    private static Set<SchemaId> referredIds(SchemaRegistryImage image, Schema schema) {
        return SchemaRegistryImage.referredBy(schema)
                .flatMap(name -> image.version(name).stream())
                .map(Version::id)
                .collect(Collectors.toSet());
    }
}
