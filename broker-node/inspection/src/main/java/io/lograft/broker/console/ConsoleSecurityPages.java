package io.lograft.broker.console;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.UserAclQuotaJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Builds the JSON for the web console's pages of users, ACLs and quotas. */
record ConsoleSecurityPages(ConsoleRequest visit) {
    record UserList(
            @Json.Flat Paged<UserRow> page, @Json.Flat ChangePermission rights) {}

    /** {@code roleRuleCount} counts the ACLs that the user or group has through its roles. */
    record UserRow(@Json.Flat UserAclQuotaJson.User row, int roleRuleCount) {}

    record AclList(
            @Json.Flat Paged<Keyed<UserAclQuotaJson.Acl>> page,
            @Json.Flat ChangePermission rights) {}

    record QuotaList(
            @Json.Flat Paged<Keyed<UserAclQuotaJson.QuotaLimit>> page,
            @Json.Flat ChangePermission rights) {}

    /** A row is deleted by its key, since its text may be ambiguous: a name can end with a star. */
    record Keyed<R>(@Json.Flat R row, String id) {}

    record ChangePermission(Optional<String> denial, boolean isEnforced) {}

    UserList users() {
        List<AccessEntry> entries = visit.admin().access().entries();
        Map<String, Integer> ofRoles = ConsoleRolePages.ruleCounts(entries);
        List<UserAclQuotaJson.User> users = UserAclQuotaJson.users(entries).stream()
                .filter(user -> visit.query().matchesFilter(user.user()))
                .toList();
        Function<UserAclQuotaJson.User, UserRow> row = user -> new UserRow(
                user,
                user.roles().stream()
                        .mapToInt(role -> ofRoles.getOrDefault(role, 0))
                        .sum());
        return new UserList(visit.query().page(users, row), changePermission(Operation.ALTER_ACCESS));
    }

    AclList acls() {
        return new AclList(page(AccessRule.class, UserAclQuotaJson::rule), changePermission(Operation.ALTER_ACCESS));
    }

    QuotaList quotas() {
        return new QuotaList(page(Quota.class, UserAclQuotaJson::quota), changePermission(Operation.ALTER_CONFIGS));
    }

    private <E extends AccessEntry, R> Paged<Keyed<R>> page(Class<E> kind, Function<E, R> row) {
        List<E> entries = visit.admin().access().entries().stream()
                .filter(entry -> kind.isInstance(entry) && visit.query().matchesFilter(entry.toString()))
                .map(kind::cast)
                .toList();
        return visit.query().page(entries, entry -> new Keyed<>(row.apply(entry), entry.key()));
    }

    private ChangePermission changePermission(Operation toChange) {
        return new ChangePermission(
                visit.denial(toChange, Resource.CLUSTER),
                visit.caller().authorizer().isEnforcing());
    }
}
