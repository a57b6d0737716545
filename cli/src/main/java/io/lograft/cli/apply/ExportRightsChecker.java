package io.lograft.cli.apply;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.client.Access;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds out whether the user may see everything that an export has. Brokers leave hidden names out of their lists
 * without a word. So this asks for the name {@code *}, which only a grant for all names allows, and for each name or
 * prefix that some ACL denies.
 */
record ExportRightsChecker(Admin admin) {
    /**
     * A section that the user cannot see in full.
     *
     * @param isWholeSection true if the user can see nothing of it
     */
    record Gap(DeclarationSection section, boolean isWholeSection, LograftException denial) {}

    /** The answers that only a user with the right gets about a name that is not in use. */
    private static final Set<ErrorCode> AUTHORIZED = Set.of(
            ErrorCode.UNKNOWN_TOPIC, ErrorCode.INVALID_TOPIC_NAME, ErrorCode.UNKNOWN_GROUP, ErrorCode.UNKNOWN_SCHEMA);

    List<Gap> gaps(Set<DeclarationSection> sections) {
        List<Access.Protection> brokers = new ArrayList<>();
        if (denial(() -> brokers.addAll(admin.access().protection())).isEmpty()
                && !brokers.isEmpty()
                && brokers.stream().allMatch(broker -> broker.mode().equals("open"))) {
            return List.of();
        }
        List<AccessEntry> entries = new ArrayList<>();
        Optional<LograftException> ofAcls =
                denial(() -> entries.addAll(admin.access().entries()));
        Optional<LograftException> ofSettings = denial(
                () -> admin.operations().brokerSettings(admin.describeCluster().answeredBy()));
        List<Gap> gaps = new ArrayList<>();
        for (DeclarationSection section : sections) {
            Optional<LograftException> whole = switch (section) {
                case SETTINGS -> ofSettings;
                case ROLES, ACLS -> ofAcls;
                case QUOTAS -> ofAcls.or(() -> ofSettings);
                case TOPICS, QUEUES, SUBJECTS -> Optional.empty();
            };
            whole.map(denial -> new Gap(section, true, denial))
                    .or(() -> ofSomeName(section, entries, ofSettings)
                            .or(() -> ofAcls)
                            .map(denial -> new Gap(section, false, denial)))
                    .ifPresent(gaps::add);
        }
        return gaps;
    }

    /** A queue's description leaves out hidden topics, and its own settings are told from the brokers' defaults. */
    private Optional<LograftException> ofSomeName(
            DeclarationSection section, List<AccessEntry> entries, Optional<LograftException> ofSettings) {
        return switch (section) {
            case TOPICS -> ofTopics(entries).or(() -> first(entries, Resource.Type.TOPIC, this::describeSettings));
            case QUEUES ->
                first(entries, Resource.Type.GROUP, name -> admin.groups().describe(name))
                        .or(() -> ofTopics(entries))
                        .or(() -> ofSettings);
            case SUBJECTS ->
                first(entries, Resource.Type.SUBJECT, name -> admin.schemas().config(name))
                        .or(() -> first(
                                entries,
                                Resource.Type.TOPIC,
                                name -> admin.schemas().config(name + "-value")));
            case SETTINGS, ROLES, ACLS, QUOTAS -> Optional.empty();
        };
    }

    private Optional<LograftException> ofTopics(List<AccessEntry> entries) {
        return first(entries, Resource.Type.TOPIC, name -> admin.describeTopics(List.of(name)));
    }

    private List<Operations.Setting> describeSettings(String topic) {
        return admin.operations().topicSettings(topic);
    }

    private static Optional<LograftException> first(
            List<AccessEntry> entries, Resource.Type type, Function<String, ?> describe) {
        Set<String> names = new LinkedHashSet<>(List.of(Names.ANY));
        for (AccessEntry entry : entries) {
            if (entry instanceof AccessRule rule
                    && rule.isDeny()
                    && rule.resource().type() == type
                    && Stream.of(Operation.DESCRIBE, Operation.DESCRIBE_CONFIGS).anyMatch(rule.operation()::includes)) {
                names.add(rule.resource().name());
            }
        }
        return names.stream()
                .flatMap(name -> denial(() -> describe.apply(name)).stream())
                .findFirst();
    }

    private static Optional<LograftException> denial(Supplier<?> call) {
        try {
            var unused = call.get();
            return Optional.empty();
        } catch (LograftException refused) {
            if (!refused.code().isDenial() && !AUTHORIZED.contains(refused.code())) {
                throw refused;
            }
            return Optional.of(refused).filter(any -> any.code().isDenial());
        }
    }
}
