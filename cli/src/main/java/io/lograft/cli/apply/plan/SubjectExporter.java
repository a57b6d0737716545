package io.lograft.cli.apply.plan;

import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SchemaSearch;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectCompatibilityChecker;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.cli.apply.model.ExportDocument;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Exports the subjects of a registry, with the versions that are not deleted. Their numbers may have gaps, which another
 * cluster would not have, so a reference names the index of a version in the file.
 */
record SubjectExporter(SchemaRegistryImage registry, CachingSchemaParser parser) {
    SubjectExporter(SchemaRegistryImage registry) {
        this(registry, new CachingSchemaParser());
    }

    List<ExportDocument.Subject> subjects() {
        SortedSet<SubjectName> names = new TreeSet<>(registry.configuredNames());
        registry.allVersions().forEach(version -> names.add(version.name().subject()));
        List<ExportDocument.Subject> subjects = new ArrayList<>();
        for (SubjectName name : names) {
            Map<String, String> config = new TreeMap<>(registry.settingsOf(name));
            List<ExportDocument.Schema> versions = config.containsKey(SubjectSettings.ALIAS)
                    ? List.of()
                    : live(name).stream().map(this::schema).toList();
            if (!versions.isEmpty() || !config.isEmpty()) {
                subjects.add(new ExportDocument.Subject(
                        name.isContext() ? ":" + name.context() + ":" : name.toString(),
                        Optional.of(config).filter(any -> !any.isEmpty()),
                        Optional.of(versions).filter(any -> !any.isEmpty())));
            }
        }
        return subjects;
    }

    private List<SchemaRegistryRecord.Version> live(SubjectName name) {
        return registry.versionsOf(name).stream()
                .filter(SchemaSearch.VersionFilter.LIVE)
                .toList();
    }

    private ExportDocument.Schema schema(SchemaRegistryRecord.Version version) {
        SchemaDefinition definition = registry.describe(version).definition();
        List<ExportDocument.Reference> references = definition.references().stream()
                .map(reference -> reference(reference, version.name().subject().context()))
                .toList();
        return new ExportDocument.Schema(
                definition.type(),
                followsEarlierVersions(version, definition) ? Optional.empty() : Optional.of("NONE"),
                Optional.of(references).filter(any -> !any.isEmpty()),
                Optional.of(definition.metadata()).filter(any -> !any.isEmpty()),
                Optional.of(definition.ruleSet()).filter(any -> !any.isEmpty()),
                definition.text());
    }

    private ExportDocument.Reference reference(SchemaReference reference, String context) {
        SubjectAndVersion target = SubjectAndVersion.of(reference, context);
        int index = live(target.subject()).stream()
                        .map(SchemaRegistryRecord.Version::name)
                        .toList()
                        .indexOf(target)
                + 1;
        return new ExportDocument.Reference(
                reference.name(),
                reference.subject(),
                index > 0 ? Optional.of(index) : Optional.empty(),
                index > 0 ? Optional.empty() : Optional.of(reference.version()));
    }

    /** Returns false if the subject's present level would refuse this version, as one from before a change of the level. */
    private boolean followsEarlierVersions(SchemaRegistryRecord.Version version, SchemaDefinition definition) {
        SubjectName name = version.name().subject();
        List<SchemaRegistryRecord.Version> all = live(name);
        List<SchemaRegistryRecord.Version> earlier = all.subList(0, all.indexOf(version));
        if (earlier.isEmpty()) {
            return true;
        }
        boolean isTransitive = SubjectSettings.of(registry, name)
                .values()
                .get(SubjectSettings.COMPATIBILITY)
                .endsWith("_TRANSITIVE");
        try {
            return new SubjectCompatibilityChecker(registry, name, parser)
                    .against(isTransitive ? earlier : List.of(earlier.getLast()), definition)
                    .isCompatible();
        } catch (SchemaRegistryException unparsable) {
            // An import may have stored a schema that cannot be compared. It is exported, and apply names its fault.
            return false;
        }
    }
}
