package io.lograft.broker.access;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.model.ProbeTopicNames;
import java.util.List;
import java.util.stream.Stream;

/** The ACLs of the predefined roles admin, operator and viewer. Stored ACLs for these roles apply in addition. */
public final class BuiltInRoles {
    static final String OPERATOR = "Role:operator";

    private static final String ADMIN = "Role:admin";
    private static final String VIEWER = "Role:viewer";
    private static final List<String> EVERYTHING =
            List.of("cluster", "topic:*", "group:*", "transactional-id:*", "subject:*");

    public static final List<AccessRule> RULES = Stream.of(
                    onEverything(ADMIN, Operation.ALL),
                    onEverything(
                            OPERATOR, Operation.CREATE, Operation.DELETE, Operation.ALTER, Operation.ALTER_CONFIGS),
                    Stream.of(Operation.READ, Operation.WRITE)
                            .map(operation ->
                                    AccessRule.allow(OPERATOR, operation, "topic:" + ProbeTopicNames.PREFIX + "*")),
                    onEverything(VIEWER, Operation.DESCRIBE, Operation.DESCRIBE_CONFIGS))
            .flatMap(rules -> rules)
            .toList();

    private BuiltInRoles() {}

    private static Stream<AccessRule> onEverything(String role, Operation... operations) {
        return Stream.of(operations)
                .flatMap(operation ->
                        EVERYTHING.stream().map(resources -> AccessRule.allow(role, operation, resources)));
    }
}
