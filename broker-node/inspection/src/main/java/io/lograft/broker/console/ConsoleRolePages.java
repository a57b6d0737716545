package io.lograft.broker.console;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.RoleMember;
import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.BuiltInRoles;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.UserAclQuotaJson;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the JSON for the web console's pages about what a role may do, and what the user may do. */
record ConsoleRolePages(ConsoleRequest visit) {
    record RoleList(@Json.Flat Paged<RoleRow> page) {}

    record RoleRow(String role, boolean isBuiltIn, int memberCount, int ruleCount) {}

    record RolePage(
            boolean isBuiltIn,
            List<String> members,
            @Json.Flat Paged<Right> page) {}

    /** {@code isSuperUser} is also true if the broker enforces no ACLs. */
    record OwnRights(
            boolean isSuperUser,
            List<String> roles,
            List<String> groups,
            @Json.Flat Paged<Right> page) {}

    /** The ACLs that differ only in their operation. */
    record Right(String permission, String resource, List<String> operations, String host, String principal) {}

    RoleList roles() {
        List<AccessEntry> entries = entries();
        Map<String, Integer> members = new HashMap<>();
        Map<String, Integer> rules = ruleCounts(entries);
        for (AccessEntry entry : entries) {
            if (entry instanceof RoleMember member) {
                members.merge(member.role(), 1, Integer::sum);
            }
        }
        List<String> names = Stream.concat(members.keySet().stream(), rules.keySet().stream())
                .filter(visit.query()::matchesFilter)
                .distinct()
                .sorted()
                .toList();
        return new RoleList(visit.query()
                .page(
                        names,
                        role -> new RoleRow(
                                role, isBuiltIn(role), members.getOrDefault(role, 0), rules.getOrDefault(role, 0))));
    }

    /** Counts the ACLs of each role, with the built-in ones. */
    static Map<String, Integer> ruleCounts(List<AccessEntry> entries) {
        return rules(entries)
                .filter(rule -> rule.principal().startsWith(Names.ROLE))
                .collect(Collectors.toMap(
                        rule -> rule.principal().substring(Names.ROLE.length()), _ -> 1, Integer::sum));
    }

    RolePage role() {
        String role = visit.query().required("role");
        List<AccessEntry> entries = entries();
        return new RolePage(
                isBuiltIn(role),
                entries.stream()
                        .flatMap(entry -> entry instanceof RoleMember member
                                        && member.role().equals(role)
                                ? Stream.of(member.user())
                                : Stream.empty())
                        .sorted()
                        .toList(),
                rights(rules(entries).filter(rule -> rule.principal().equals(Names.ROLE + role))));
    }

    /** Needs no right, because it shows only the ACLs that apply to the user. */
    OwnRights ownRights() {
        BrokerAuthorizer authorizer = visit.caller().authorizer();
        CallerIdentity who = visit.caller().identity();
        AclEvaluator acls = authorizer.acls();
        return new OwnRights(
                acls.isSuperUser(who) || !authorizer.isEnforcing(),
                acls.roles().describe(who),
                List.copyOf(who.groups().names()),
                rights(acls.rulesOf(who).stream()));
    }

    private Paged<Right> rights(Stream<AccessRule> rules) {
        Map<Right, SortedSet<Operation>> operations = new HashMap<>();
        rules.forEach(rule -> {
            UserAclQuotaJson.Acl acl = UserAclQuotaJson.rule(rule);
            operations
                    .computeIfAbsent(
                            new Right(acl.permission(), acl.resource(), List.of(), acl.host(), acl.principal()),
                            _ -> new TreeSet<>())
                    .add(rule.operation());
        });
        List<Right> sorted = operations.keySet().stream()
                .sorted(Comparator.comparing(Right::resource)
                        .thenComparing(Right::permission)
                        .thenComparing(Right::principal)
                        .thenComparing(Right::host))
                .toList();
        return visit.query()
                .page(
                        sorted,
                        right -> new Right(
                                right.permission(),
                                right.resource(),
                                operations.get(right).stream()
                                        .map(Operation::word)
                                        .toList(),
                                right.host(),
                                right.principal()));
    }

    private static Stream<AccessRule> rules(List<AccessEntry> entries) {
        return Stream.concat(
                BuiltInRoles.RULES.stream(),
                entries.stream().filter(AccessRule.class::isInstance).map(AccessRule.class::cast));
    }

    private static boolean isBuiltIn(String role) {
        return BuiltInRoles.RULES.stream().anyMatch(rule -> rule.principal().equals(Names.ROLE + role));
    }

    private List<AccessEntry> entries() {
        return visit.admin().access().entries();
    }
}
