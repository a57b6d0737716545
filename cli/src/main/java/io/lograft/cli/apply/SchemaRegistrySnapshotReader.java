package io.lograft.cli.apply;

import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.OwnedNames;
import io.lograft.client.LograftException;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.ErrorCode;
import io.lograft.model.SchemaVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Copies a part of the schema registry into an image, on which the planner can try its changes. Used for one read. */
final class SchemaRegistrySnapshotReader {
    private static final SubjectName DEFAULTS_OF_ALL = SubjectName.parse(":.__GLOBAL:");

    private final SchemaAdmin schemas;
    private final Map<SchemaId, SchemaRegistryRecord.Schema> byId = new ConcurrentHashMap<>();
    private final List<SchemaRegistryRecord> records = new ArrayList<>();
    private final Set<SubjectName> seen = new HashSet<>();
    private final Deque<SubjectName> unread = new ArrayDeque<>();

    SchemaRegistrySnapshotReader(SchemaAdmin schemas) {
        this.schemas = schemas;
    }

    /** Reads the subjects that the files list or refer to. For pruning it needs the references of all others too. */
    SchemaRegistryImage readFor(Declarations files) {
        for (Declarations.Subject subject : files.subjects()) {
            want(subject.name());
            subject.versions().stream()
                    .flatMap(version -> version.references().stream())
                    .forEach(reference -> want(SubjectName.parse(
                            reference.subject(), subject.name().context())));
        }
        if (files.owned().hasAny(OwnedNames.Kind.SUBJECTS)) {
            wantAll();
        }
        return read();
    }

    SchemaRegistryImage readAll() {
        want(SubjectName.parse(""));
        wantAll();
        return read();
    }

    private void wantAll() {
        schemas.subjects(SchemaAdmin.Listing.LIVE).forEach(latest -> want(SubjectName.parse(latest.subject())));
    }

    private void want(SubjectName subject) {
        Stream.of(DEFAULTS_OF_ALL, subject.wholeContext(), subject)
                .filter(seen::add)
                .forEach(unread::add);
    }

    private SchemaRegistryImage read() {
        while (!unread.isEmpty()) {
            // The subjects that these refer to are read in the next round.
            List<SubjectName> round = List.copyOf(unread);
            unread.clear();
            ConcurrentCalls.stream(round, this::fetch, this::add);
        }
        List<SchemaRegistryRecord> all = new ArrayList<>(byId.values());
        // New schemas must get ids that the copy does not have yet.
        byId.keySet().stream()
                .sorted(Comparator.comparingInt(SchemaId::number))
                .forEach(id -> all.add(new SchemaRegistryRecord.HighestId(id)));
        all.addAll(records);
        return SchemaRegistryImage.EMPTY.apply(all);
    }

    /** Runs beside the calls for other subjects. Deleted versions count too, because their numbers are not given again. */
    private Fetched fetch(SubjectName subject) {
        String name = subject.toString();
        try {
            Map<String, String> config = schemas.config(name).own();
            List<SchemaRegistryRecord.Version> versions = new ArrayList<>();
            List<SchemaVersion> all = subject.isContext() || config.containsKey(SubjectSettings.ALIAS)
                    ? List.of()
                    : ClusterSnapshotReader.unless(
                                    ErrorCode.UNKNOWN_SCHEMA,
                                    () -> schemas.versions(name, SchemaAdmin.Listing.WITH_DELETED))
                            .orElse(List.of());
            for (SchemaVersion listed : all) {
                SchemaRegistryRecord.Version version = new SchemaRegistryRecord.Version(
                        new SubjectAndVersion(subject, listed.version()), listed.id(), listed.isDeleted());
                versions.add(version);
                if (!byId.containsKey(version.id())) {
                    byId.putIfAbsent(
                            version.id(),
                            new SchemaRegistryRecord.Schema(
                                    version.id(),
                                    listed.guid(),
                                    schemas.version(name, listed.version()).definition(),
                                    ""));
                }
            }
            return new Fetched(new SchemaRegistryRecord.Config(subject, config), versions);
        } catch (LograftException refused) {
            throw new LograftException(
                    refused.code(), "cannot read " + subject.title() + ": " + refused.reason(), refused);
        }
    }

    private void add(Fetched subject) {
        records.add(subject.config());
        records.addAll(subject.versions());
        subject.versions().stream()
                .filter(version -> !version.isDeleted())
                .forEach(version -> SchemaRegistryImage.referredBy(byId.get(version.id()))
                        .forEach(referred -> want(referred.subject())));
    }

    private record Fetched(SchemaRegistryRecord.Config config, List<SchemaRegistryRecord.Version> versions) {}
}
