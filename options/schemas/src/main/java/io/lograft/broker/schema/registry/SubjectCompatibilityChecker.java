package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.format.CompatibilityPolicy;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaCompatibilityResult;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.model.SchemaDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks a new schema against the existing versions of a subject, according to the subject's compatibility settings.
 */
public record SubjectCompatibilityChecker(SchemaRegistryImage image, SubjectName subject, CachingSchemaParser parsed) {
    /**
     * Returns the result that registering the schema would have. A schema that the subject already has is compatible.
     */
    public SchemaCompatibilityResult ofRegistration(SchemaDefinition requested) {
        SchemaDefinition definition = resolveDefinition(requested);
        return SchemaSearch.byContent(image, liveVersions(), definition, parsed).isPresent()
                ? SchemaCompatibilityResult.COMPATIBLE
                : ofNew(
                        inheriting(definition),
                        CachingSchemaParser.parseStrictly(image, subject.context(), definition));
    }

    /** Compares with those of these versions that are in the schema's group, whether or not the level is transitive. */
    public SchemaCompatibilityResult against(List<Version> versions, SchemaDefinition requested) {
        SchemaDefinition definition = resolveDefinition(requested);
        return compare(
                CachingSchemaParser.parseStrictly(image, subject.context(), definition),
                versions.stream().filter(inGroupOf(inheriting(definition))).toList());
    }

    /** Whether the schema reads the records of each of these, whatever the level. The keys name them in messages. */
    public SchemaCompatibilityResult checkCanRead(
            Map<String, SchemaRegistryRecord.Schema> written, SchemaDefinition requested) {
        ParsedSchema candidate = CachingSchemaParser.parseStrictly(
                image, subject.context(), SchemaSearch.normalized(image, subject.context(), requested));
        CompatibilityPolicy policy = SubjectSettings.of(image, subject).policy();
        return written.entrySet().stream()
                .map(one -> SchemaCompatibilityResult.backward(
                        candidate, parsed.of(image, one.getValue()), one.getKey(), policy))
                .reduce(SchemaCompatibilityResult.COMPATIBLE, SchemaCompatibilityResult::and);
    }

    SchemaCompatibilityResult ofNew(SchemaDefinition definition, ParsedSchema candidate) {
        SubjectSettings settings = SubjectSettings.of(image, subject);

        List<Version> earlier = liveVersions().reversed().stream()
                .filter(inGroupOf(definition))
                .limit(settings.level().isTransitive() ? Long.MAX_VALUE : 1)
                .toList();
        return compare(candidate, earlier);
    }

    private Predicate<Version> inGroupOf(SchemaDefinition definition) {
        Optional<String> key = SubjectSettings.of(image, subject).group();
        Optional<String> group = key.flatMap(name -> SchemaDataContractFields.property(definition, name));
        return version -> group.isEmpty()
                || group.equals(SchemaDataContractFields.property(
                        image.describe(version).definition(), key.orElseThrow()));
    }

    /** Normalizes the requested schema. A request with only metadata or rules gets the text of the latest version. */
    SchemaDefinition resolveDefinition(SchemaDefinition requested) {
        SchemaDefinition own = SchemaSearch.normalized(image, subject.context(), requested);
        if (!own.text().isEmpty() || (own.metadata().isEmpty() && own.ruleSet().isEmpty())) {
            return own;
        }
        SchemaDefinition last = lastOr(own);
        return new SchemaDefinition(last.type(), last.text(), last.references(), own.metadata(), own.ruleSet());
    }

    /** A schema without metadata or without rules gets those of the last version. */
    SchemaDefinition inheriting(SchemaDefinition own) {
        SchemaDefinition last = lastOr(own);
        return new SchemaDefinition(
                own.type(),
                own.text(),
                own.references(),
                own.metadata().isEmpty() ? last.metadata() : own.metadata(),
                own.ruleSet().isEmpty() ? last.ruleSet() : own.ruleSet());
    }

    private SchemaDefinition lastOr(SchemaDefinition first) {
        List<Version> live = liveVersions();
        return live.isEmpty() ? first : image.describe(live.getLast()).definition();
    }

    List<Version> liveVersions() {
        return image.versionsOf(subject).stream()
                .filter(SchemaSearch.VersionFilter.LIVE)
                .toList();
    }

    /** Stops at the first version that refuses, as the others would mostly repeat its reasons. */
    private SchemaCompatibilityResult compare(ParsedSchema candidate, List<Version> versions) {
        SubjectSettings settings = SubjectSettings.of(image, subject);
        CompatibilityLevel level = settings.level();
        SchemaCompatibilityResult compatibility = SchemaCompatibilityResult.COMPATIBLE;
        for (Version version : versions) {
            if (level == CompatibilityLevel.NONE || !compatibility.isCompatible()) {
                break;
            }
            ParsedSchema earlier = parsed.of(image, image.schema(version.id()).orElseThrow());
            String name = "version " + version.name().number();
            if (level.isBackward()) {
                compatibility = compatibility.and(
                        SchemaCompatibilityResult.backward(candidate, earlier, name, settings.policy()));
            }
            if (level.isForward()) {
                compatibility = compatibility.and(
                        SchemaCompatibilityResult.forward(candidate, earlier, name, settings.policy()));
            }
        }
        return compatibility;
    }
}
