package io.lograft.broker.schema.service;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.format.SchemaCompatibilityResult;
import io.lograft.broker.schema.records.SchemaUsageFinder;
import io.lograft.broker.schema.registry.SchemaDeletionRequest;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryRecord;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Schema;
import io.lograft.broker.schema.registry.SchemaRegistryRecord.Version;
import io.lograft.broker.schema.registry.SchemaRegistryWriteResult;
import io.lograft.broker.schema.registry.SubjectCompatibilityChecker;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.model.SchemaDefinition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Protects the schemas that stored records use. It refuses to delete such a schema permanently, and checks a new schema
 * against the schemas that a topic's records actually use. Thread-safe.
 */
public record SchemaInUseGuard(SchemaRegistryStore store, SchemaTaskExecutor work, SchemaUsageFinder retained) {
    private static final int NAMES_MAX = 10;

    /** The result of checking a schema against a topic's records, and how many records were not read in time. */
    public record TopicCheckResult(SchemaCompatibilityResult compatibility, long unreadCount) {}

    /**
     * Throws if retained records may use a schema that the deletion would remove. Returns the deletion's rule, which
     * removes no other schema than those that were searched for.
     */
    Function<SchemaRegistryImage, SchemaRegistryWriteResult<List<Integer>>> guarded(
            Caller caller, SchemaDeletionRequest deletion) {
        SchemaRegistryImage image = store.current();
        Set<SchemaId> ids = removedBy(deletion.decide(image));
        if (!ids.isEmpty()) {
            refuseIfHeld(caller, retained.holdersOf(image, ids));
        }
        return later -> {
            SchemaRegistryWriteResult<List<Integer>> decision = deletion.decide(later);
            if (!ids.containsAll(removedBy(decision))) {
                throw SchemaRegistryErrorCode.TIMEOUT.because(
                        "the registry changed while the topics were searched; try again");
            }
            return decision;
        };
    }

    /**
     * Returns the schemas that a decision removes. One that another subject also has stays, so its records remain
     * readable.
     */
    private static Set<SchemaId> removedBy(SchemaRegistryWriteResult<?> decision) {
        return decision.records().stream()
                .flatMap(record ->
                        record instanceof SchemaRegistryRecord.NoSchema(SchemaId id) ? Stream.of(id) : Stream.empty())
                .collect(Collectors.toSet());
    }

    private static void refuseIfHeld(Caller caller, SchemaUsageFinder.Holders holders) {
        List<String> reasons = new ArrayList<>();
        if (!holders.using().isEmpty()) {
            reasons.add("records of " + topics(caller, holders.using()) + " use the schema");
        }
        if (!holders.restorable().isEmpty()) {
            reasons.add("the deleted " + topics(caller, holders.restorable()) + " can still be restored");
        }
        if (!holders.unread().isEmpty()) {
            reasons.add("the search has not reached the end of " + topics(caller, holders.unread())
                    + ", and continues if you ask this broker again");
        }
        if (!reasons.isEmpty()) {
            throw SchemaRegistryErrorCode.REFERENCED
                    .because(
                            "nothing is deleted, because " + String.join(", and ", reasons)
                                    + ". Records cannot be decoded without their schema. To delete it anyway, add --force, or force=true in the REST API")
                    .withUnread(
                            (holders.using().isEmpty() && holders.restorable().isEmpty()) ? holders.unreadCount() : 0);
        }
    }

    private static String topics(Caller caller, SortedSet<String> all) {
        List<String> named =
                all.stream().filter(caller::maySee).limit(NAMES_MAX).toList();
        int others = all.size() - named.size();
        if (named.isEmpty()) {
            return (others == 1 ? "topic" : "topics") + " (" + others + " that you may not see)";
        }
        return (all.size() == 1 ? "topic " : "topics ")
                + String.join(", ", named)
                + (others == 0 ? "" : " and " + others + " more");
    }

    /**
     * Whether a schema reads the records of a topic, whatever the subject's level. A subject that is not the topic's own
     * is one of several record types in it, and only its versions count.
     */
    public TopicCheckResult checkAgainstTopic(
            Caller caller, SubjectName requested, SchemaDefinition definition, String topic) {
        SchemaRegistryImage image = store.current();
        SubjectAuthorizer authorizer = new SubjectAuthorizer(caller);
        SubjectName subject = authorizer.resolveAliasAndAuthorize(image, Operation.DESCRIBE, requested);
        authorizer.authorizeReferences(image, subject, definition);
        authorizer.authorize(Operation.READ, Resource.topic(topic));
        KeyOrValue part = requested.name().equals(KeyOrValue.KEY.subject(topic)) ? KeyOrValue.KEY : KeyOrValue.VALUE;
        SchemaUsageFinder.Content content = retained.contentOf(image, topic, part);
        Map<String, Schema> written = new LinkedHashMap<>();
        for (Schema schema : content.schemas()) {
            Optional<Version> own = image.usesOf(schema.id()).stream()
                    .filter(use -> use.name().subject().equals(subject))
                    .findFirst();
            if (own.isPresent() || requested.name().equals(part.subject(topic))) {
                authorizer.authorizeSchema(image, schema.id());
                written.put(
                        own.map(use -> "version " + use.name().number())
                                .orElse("schema " + schema.id().number()),
                        schema);
            }
        }
        SchemaCompatibilityResult compatibility = work.run(parsed ->
                        new SubjectCompatibilityChecker(image, subject, parsed).checkCanRead(written, definition))
                .and(scanIssues(topic, content, written.isEmpty()));
        return new TopicCheckResult(compatibility, content.unreadCount());
    }

    private static SchemaCompatibilityResult scanIssues(
            String topic, SchemaUsageFinder.Content content, boolean isNothingCompared) {
        List<String> warnings = new ArrayList<>();
        if (!content.unknownIds().isEmpty()) {
            warnings.add("records of topic " + topic + " name schemas that are not in the registry, such as "
                    + content.unknownIds().first());
        }
        if (isNothingCompared && content.isComplete()) {
            warnings.add("no record of topic " + topic + " has a schema to compare with");
        }
        return new SchemaCompatibilityResult(
                content.isComplete()
                        ? List.of()
                        : List.of("the search has not reached the end of topic " + topic
                                + "; ask this broker again to continue it"),
                warnings);
    }
}
