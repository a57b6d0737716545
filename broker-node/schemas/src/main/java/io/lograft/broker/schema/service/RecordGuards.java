package io.lograft.broker.schema.service;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.schema.format.RecordPart;
import io.lograft.broker.schema.format.Verdict;
import io.lograft.broker.schema.records.RetainedSchemas;
import io.lograft.broker.schema.registry.CompatibilityCheck;
import io.lograft.broker.schema.registry.RegistryDecision;
import io.lograft.broker.schema.registry.RegistryFault;
import io.lograft.broker.schema.registry.RegistryImage;
import io.lograft.broker.schema.registry.RegistryRecord;
import io.lograft.broker.schema.registry.RegistryRecord.Schema;
import io.lograft.broker.schema.registry.RegistryRecord.Version;
import io.lograft.broker.schema.registry.SchemaDeletion;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.store.SchemaStore;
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
 * Protects the schemas that stored records use. It refuses their permanent deletion, and checks a new schema against
 * those actually found in a topic. Thread-safe.
 */
public record RecordGuards(SchemaStore store, SchemaWork work, RetainedSchemas retained) {
    private static final int NAMES_MAX = 10;

    /** The result of checking a schema against a topic's records, and how many records were not read in time. */
    public record TopicVerdict(Verdict verdict, long unreadCount) {}

    /**
     * Throws if retained records may use a schema that the deletion would remove. Returns the deletion's rule, which
     * removes no other schema than those that were searched for.
     */
    Function<RegistryImage, RegistryDecision<List<Integer>>> guarded(Caller caller, SchemaDeletion deletion) {
        RegistryImage image = store.current();
        Set<SchemaId> ids = removedBy(deletion.decide(image));
        if (!ids.isEmpty()) {
            refuseIfHeld(caller, retained.holdersOf(image, ids));
        }
        return later -> {
            RegistryDecision<List<Integer>> decision = deletion.decide(later);
            if (!ids.containsAll(removedBy(decision))) {
                throw RegistryFault.TIMEOUT.because("the registry changed while the topics were searched; try again");
            }
            return decision;
        };
    }

    /**
     * Returns the schemas that a decision removes. One that another subject also has stays, so its records remain
     * readable.
     */
    private static Set<SchemaId> removedBy(RegistryDecision<?> decision) {
        return decision.records().stream()
                .flatMap(record ->
                        record instanceof RegistryRecord.NoSchema(SchemaId id) ? Stream.of(id) : Stream.empty())
                .collect(Collectors.toSet());
    }

    private static void refuseIfHeld(Caller caller, RetainedSchemas.Holders holders) {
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
            throw RegistryFault.REFERENCED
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
    public TopicVerdict checkAgainstTopic(Caller caller, SubjectName asked, SchemaDefinition definition, String topic) {
        RegistryImage image = store.current();
        SubjectRights rights = new SubjectRights(caller);
        SubjectName subject = rights.demandBehindAlias(image, Operation.DESCRIBE, asked);
        rights.demandReferences(image, subject, definition);
        rights.demand(Operation.READ, Resource.topic(topic));
        RecordPart part = asked.name().equals(RecordPart.KEY.subject(topic)) ? RecordPart.KEY : RecordPart.VALUE;
        RetainedSchemas.Content content = retained.contentOf(image, topic, part);
        Map<String, Schema> written = new LinkedHashMap<>();
        for (Schema schema : content.schemas()) {
            Optional<Version> own = image.usesOf(schema.id()).stream()
                    .filter(use -> use.name().subject().equals(subject))
                    .findFirst();
            if (own.isPresent() || asked.name().equals(part.subject(topic))) {
                rights.demandSchema(image, schema.id());
                written.put(
                        own.map(use -> "version " + use.name().number())
                                .orElse("schema " + schema.id().number()),
                        schema);
            }
        }
        Verdict verdict = work.run(
                        parsed -> new CompatibilityCheck(image, subject, parsed).reading(written, definition))
                .and(doubts(topic, content, written.isEmpty()));
        return new TopicVerdict(verdict, content.unreadCount());
    }

    private static Verdict doubts(String topic, RetainedSchemas.Content content, boolean isNothingCompared) {
        List<String> warnings = new ArrayList<>();
        if (!content.unknownIds().isEmpty()) {
            warnings.add("records of topic " + topic + " name schemas that are not in the registry, such as "
                    + content.unknownIds().first());
        }
        if (isNothingCompared && content.isComplete()) {
            warnings.add("no record of topic " + topic + " has a schema to compare with");
        }
        return new Verdict(
                content.isComplete()
                        ? List.of()
                        : List.of("the search has not reached the end of topic " + topic
                                + "; ask this broker again to continue it"),
                warnings);
    }
}
