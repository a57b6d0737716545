package io.lograft.cli.apply.plan;

import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaDeletionRequest;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SchemaRegistryWriteResult;
import io.lograft.broker.schema.registry.SchemaSearch;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectConfigChange;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.cli.apply.model.OwnedNames;
import io.lograft.model.Amount;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Plans the changes of the schema registry. It runs each on a copy of the registry, with the broker's own rules. So it
 * finds an invalid or incompatible schema even if that depends on versions which the same plan registers.
 */
final class SubjectChangePlanner {
    private final Declarations files;
    private final ApplyPlanBuilder plan;
    private final CachingSchemaParser parser = new CachingSchemaParser();
    private final Map<SubjectName, Declarations.Subject> declared = new TreeMap<>();

    /** The numbers that the versions in the files have in the cluster, for the subjects that are planned. */
    private final Map<SubjectName, List<Integer>> numbers = new HashMap<>();

    /** The subjects whose next version waits for its references. */
    private final Set<SubjectName> inProgress = new HashSet<>();

    private SchemaRegistryImage registry;

    SubjectChangePlanner(Declarations files, SchemaRegistryImage registry, ApplyPlanBuilder plan) {
        this.files = files;
        this.registry = registry;
        this.plan = plan;
        files.subjects().forEach(subject -> declared.put(subject.name(), subject));
    }

    /** A mode that refuses changes is set last, and one that allows them is set first, for contexts before subjects. */
    void addSteps() {
        List<Declarations.Subject> subjects = declared.values().stream()
                .sorted(Comparator.comparing(subject -> !subject.name().isContext()))
                .toList();
        Map<SubjectName, Map<String, String>> wanted = new HashMap<>();
        for (Declarations.Subject subject : subjects) {
            wanted.put(subject.name(), wantedSettings(subject));
            configure(subject, withoutNewRestriction(subject.name(), wanted.get(subject.name())));
        }
        subjects.forEach(subject -> registerUpTo(subject, subject.versions().size()));
        subjects.forEach(this::noteLaterVersions);
        prune();
        subjects.reversed().forEach(subject -> configure(subject, wanted.get(subject.name())));
    }

    /** Returns the settings that the subject is to have, with an empty value for each that it is to lose. */
    private Map<String, String> wantedSettings(Declarations.Subject subject) {
        Map<String, String> wanted = Declarations.plain(subject.config());
        // A run that was killed may have left the level of a single version behind.
        String level = registry.settingsOf(subject.name()).getOrDefault(SubjectSettings.COMPATIBILITY, "");
        if (subject.versions().stream()
                .flatMap(one -> one.compatibility().stream())
                .anyMatch(level::equalsIgnoreCase)) {
            wanted.putIfAbsent(SubjectSettings.COMPATIBILITY, "");
        }
        for (String key : new TreeSet<>(registry.settingsOf(subject.name()).keySet())) {
            if (!wanted.containsKey(key)
                    && plan.mayPrune("setting " + key + " of " + subject.name().title())) {
                wanted.put(key, "");
            }
        }
        return wanted;
    }

    private Map<String, String> withoutNewRestriction(SubjectName subject, Map<String, String> wanted) {
        Map<String, String> early = new HashMap<>(wanted);
        String mode = wanted.getOrDefault(SubjectSettings.MODE, "");
        if (!mode.isEmpty() && !mode.equalsIgnoreCase("READWRITE")) {
            boolean isReadOnly = "READONLY"
                    .equals(SubjectSettings.of(registry, subject).values().get(SubjectSettings.MODE));
            // The registry takes other settings in that mode only together with a mode.
            return isReadOnly ? Map.of() : withoutMode(early);
        }
        return early;
    }

    private static Map<String, String> withoutMode(Map<String, String> settings) {
        settings.remove(SubjectSettings.MODE);
        return settings;
    }

    private void configure(Declarations.Subject subject, Map<String, String> wanted) {
        SubjectName name = subject.name();
        Map<String, String> before = registry.settingsOf(name);
        if (decide(subject.position(), () -> new SubjectConfigChange(name, wanted, true).decide(registry))
                .records()
                .isEmpty()) {
            return;
        }
        Map<String, String> after = registry.settingsOf(name);
        List<String> details = new TreeSet<>(wanted.keySet())
                .stream()
                        .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                        .map(key -> key + ": " + (before.containsKey(key) ? before.get(key) + " -> " : "")
                                + after.getOrDefault(key, "the default"))
                        .toList();
        add(ApplyStep.of(new ApplyChange.AlterSubject(name.toString(), wanted), "change " + name.title())
                .at(subject.position())
                .withDetails(details));
    }

    /** Plans the first {@code count} versions of a subject, each after the versions that it refers to. */
    private List<Integer> registerUpTo(Declarations.Subject subject, int count) {
        List<Integer> known = numbers.computeIfAbsent(subject.name(), _ -> new ArrayList<>());
        while (known.size() < count) {
            Declarations.Schema version = subject.versions().get(known.size());
            if (!inProgress.add(subject.name())) {
                throw version.position().mistake("the references of this schema lead back to it");
            }
            List<SchemaReference> references = version.references().stream()
                    .map(reference -> resolve(subject.name(), reference))
                    .toList();
            inProgress.remove(subject.name());
            known.add(register(subject, version, version.definition().withReferences(references)));
        }
        return known;
    }

    /** Clients that use a subject's latest version would not get the schema that the files have last. */
    private void noteLaterVersions(Declarations.Subject subject) {
        if (subject.versions().isEmpty()) {
            return;
        }
        int last = numbers.get(subject.name()).getLast();
        registry.versionsOf(subject.name()).stream()
                .filter(SchemaSearch.VersionFilter.LIVE)
                .mapToInt(version -> version.name().number())
                .max()
                .stream()
                .filter(latest -> latest > last)
                .forEach(latest ->
                        plan.note("the last schema of " + subject.name().title() + " in the files is version "
                                + last + ", but version " + latest
                                + " stays the latest; apply deletes no single version, so use"
                                + " lograft schema delete"));
    }

    private SchemaReference resolve(SubjectName referrer, Declarations.Reference reference) {
        SubjectName name = SubjectName.parse(reference.subject(), referrer.context());
        Declarations.Subject target = declared.get(name);
        int count = target == null ? 0 : target.versions().size();
        if (reference.index().orElse(0) > count) {
            throw reference
                    .position()
                    .mistake("the files have " + Amount.of(count, "version") + " of " + name.title()
                            + ", so there is no index " + reference.index().getAsInt());
        }
        int number = reference.version().orElse(SchemaVersion.LATEST);
        if (count > 0 && reference.version().isEmpty()) {
            int index = reference.index().orElse(count);
            number = registerUpTo(target, index).get(index - 1);
        } else if (count > 0
                && registry.version(new SubjectAndVersion(name, number)).isEmpty()) {
            registerUpTo(target, count);
        }
        return new SchemaReference(reference.name(), reference.subject(), number);
    }

    /** Returns the number of the version that has this schema, now or after the step. */
    private int register(Declarations.Subject subject, Declarations.Schema version, SchemaDefinition definition) {
        SubjectName name = subject.name();
        if (registry.settingsOf(name).containsKey(SubjectSettings.ALIAS)) {
            throw version.position().mistake(name.title() + " is an alias, so declare the schema under its target");
        }
        String level = registry.settingsOf(name).getOrDefault(SubjectSettings.COMPATIBILITY, "");
        boolean hasOwnLevel = version.compatibility().isPresent() && !isRegistered(name, version, definition);
        if (hasOwnLevel) {
            configure(
                    subject,
                    Map.of(
                            SubjectSettings.COMPATIBILITY,
                            version.compatibility().get()));
        }
        SchemaRegistryWriteResult<SchemaVersion> result = decide(
                version.position(),
                () -> SchemaRegistrationRequest.of(name, definition).decide(registry, parser));
        int number = result.response().version();
        if (!result.records().isEmpty()) {
            add(ApplyStep.of(
                            new ApplyChange.RegisterSchema(name.toString(), definition, number),
                            "register version " + number + " of " + name.title())
                    .at(version.position()));
        }
        if (hasOwnLevel) {
            configure(subject, Map.of(SubjectSettings.COMPATIBILITY, level));
        }
        return number;
    }

    private boolean isRegistered(SubjectName name, Declarations.Schema version, SchemaDefinition definition) {
        return located(
                version.position(),
                () -> SchemaSearch.byContent(
                                registry,
                                registry.versionsOf(name).stream()
                                        .filter(SchemaSearch.VersionFilter.LIVE)
                                        .toList(),
                                SchemaSearch.normalized(registry, name.context(), definition),
                                parser)
                        .isPresent());
    }

    /** Deletes in rounds, because a subject can go only after those that refer to it. */
    private void prune() {
        Map<SubjectName, String> remaining = new TreeMap<>();
        for (SchemaRegistryRecord.Version latest :
                SchemaSearch.latestOfEach(registry, SchemaSearch.VersionFilter.LIVE)) {
            SubjectName name = latest.name().subject();
            if (files.owned().has(OwnedNames.Kind.SUBJECTS, name.toString())
                    && !declared.containsKey(name)
                    && name.original().equals(name)
                    && plan.hasSection(files, DeclarationSection.SUBJECTS, name.title())
                    && plan.mayPrune(name.title())) {
                remaining.put(name, "");
            }
        }
        int countBefore;
        do {
            countBefore = remaining.size();
            for (SubjectName name : List.copyOf(remaining.keySet())) {
                remaining.compute(name, (_, _) -> delete(name).orElse(null));
            }
        } while (remaining.size() < countBefore);
        remaining.forEach((name, why) -> plan.keep(name.title(), why));
    }

    /** Plans the deletion, or returns why the registry refuses it. */
    private Optional<String> delete(SubjectName name) {
        try {
            registry = registry.apply(new SchemaDeletionRequest(name, SchemaDeletionRequest.WHOLE_SUBJECT, false, false)
                    .decide(registry)
                    .records());
        } catch (SchemaRegistryException refused) {
            return Optional.of(refused.getMessage());
        }
        add(ApplyStep.of(new ApplyChange.DeleteSubject(name.toString()), "delete " + name.title() + " softly"));
        return Optional.empty();
    }

    private <T> SchemaRegistryWriteResult<T> decide(
            FilePosition position, Supplier<SchemaRegistryWriteResult<T>> rule) {
        SchemaRegistryWriteResult<T> result = located(position, rule);
        registry = registry.apply(result.records());
        return result;
    }

    private static <T> T located(FilePosition position, Supplier<T> rule) {
        try {
            return rule.get();
        } catch (SchemaRegistryException refused) {
            throw position.refusal(refused.fault().code(), refused.getMessage());
        }
    }

    private void add(ApplyStep step) {
        plan.add(ApplyPlanBuilder.Phase.SUBJECTS, step);
    }
}
