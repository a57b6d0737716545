package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.registry.RegistryRecord.Config;
import io.lograft.broker.schema.registry.RegistryRecord.HighestId;
import io.lograft.broker.schema.registry.RegistryRecord.Schema;
import io.lograft.broker.schema.registry.RegistryRecord.Version;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Adds the content of another registry with its ids, for an import, a mirror or a restore. It removes nothing, and no
 * mode or compatibility level applies. Merging the same again changes nothing.
 *
 * @param foreign each version after its schema
 */
public record RegistryMerge(List<RegistryRecord> foreign) {
    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** Throws for content that cannot be stored. */
    public static RegistryMerge of(SchemaTransfer transfer) {
        if (transfer.versions().size() + transfer.configs().size() > SchemaTransfer.ITEMS_MAX) {
            throw RegistryFault.TOO_LARGE.because(
                    "one call imports " + SchemaTransfer.ITEMS_MAX + " versions and configs at most");
        }
        List<RegistryRecord> records = new ArrayList<>();
        for (SchemaVersion one : transfer.versions()) {
            SubjectName subject = SubjectName.parse(one.subject());
            subject.checkSubject();
            Version version = new Version(new VersionName(subject, one.version()), one.id(), one.isDeleted());
            if (one.id() < 1 || one.version() < 1) {
                throw RegistryFault.INVALID_VERSION.because(
                        version.name() + " has the id " + one.id() + ", but ids and versions count from 1");
            }
            SchemaDefinition definition =
                    SchemaSearch.normalized(RegistryImage.EMPTY, subject.context(), one.definition());
            String guid = GUID.matcher(one.guid()).matches()
                    ? one.guid().toLowerCase(Locale.ROOT)
                    : Registration.guidOf(definition);
            records.add(new Schema(version.id(), guid, definition, ""));
            records.add(version);
        }
        transfer.configs()
                .forEach((owner, settings) ->
                        records.add(new ConfigChange(SubjectName.parse(owner), settings, true).appliedTo(Map.of())));
        return new RegistryMerge(records);
    }

    /** Throws if an id has another schema here, because records with that id would be misread. */
    public RegistryDecision<SchemaTransfer.Outcome> decide(RegistryImage image) {
        List<RegistryRecord> records = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        RegistryImage merged = image;
        for (RegistryRecord record : foreign) {
            for (RegistryRecord wanted : wantedFor(merged, record, notes)) {
                if (!merged.has(wanted)) {
                    records.add(wanted);
                    merged = merged.apply(List.of(wanted));
                }
            }
        }
        long changedCount = records.stream()
                .filter(record -> record instanceof Version || record instanceof Config)
                .count();
        return RegistryDecision.adding(image, records, new SchemaTransfer.Outcome((int) changedCount, notes));
    }

    private static List<RegistryRecord> wantedFor(RegistryImage image, RegistryRecord record, List<String> notes) {
        return switch (record) {
            case Schema schema -> List.of(atLeast(image, schema.id()), keptFor(image, schema));
            case HighestId(SchemaId id) -> List.of(atLeast(image, id));
            case Version version -> {
                Version present = image.version(version.name()).orElse(version);
                if (present.idNumber() == version.idNumber()) {
                    yield List.of(version);
                }
                notes.add(version.name() + " keeps the id " + present.idNumber() + ", and has " + version.idNumber()
                        + " at the source. Both ids can be read");
                yield List.of();
            }
            case Config config -> {
                Map<String, String> settings = new HashMap<>(image.settingsOf(config.owner()));
                settings.putAll(config.settings());
                yield List.of(new Config(config.owner(), settings));
            }
            case RegistryRecord.NoSchema _, RegistryRecord.NoVersion _ -> List.of();
        };
    }

    private static HighestId atLeast(RegistryImage image, SchemaId id) {
        return new HighestId(new SchemaId(id.context(), Math.max(id.number(), image.highestId(id.context()))));
    }

    /** The schema that is to have the foreign one's id: the present one if both mean the same. */
    static Schema keptFor(RegistryImage image, Schema foreign) {
        Schema present = image.schema(foreign.id()).orElse(foreign);
        SchemaDefinition own = present.definition();
        if (own.equals(foreign.definition())) {
            return present;
        }
        ParsedSchemas parsed = new ParsedSchemas();
        String meaning = parsed.meaningOf(image, present);
        if (meaning.isEmpty()
                || !own.type().equals(foreign.definition().type())
                || !meaning.equals(parsed.meaningOf(image, foreign))) {
            throw RegistryFault.NOT_PERMITTED.because("the id " + foreign.id().number()
                    + " has another schema in this cluster; delete the subjects that have it permanently");
        }
        return present;
    }
}
