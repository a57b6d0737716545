package io.lograft.broker.console;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.broker.console.Query.Paged;
import io.lograft.broker.report.AccessJson;
import io.lograft.broker.report.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Builds the JSON for the web console's pages of users, ACLs and quotas. */
record AccessPages(Visit visit) {
    record UserList(
            @Json.Flat Paged<AccessJson.User> page,
            @Json.Flat Rights rights) {}

    record AclList(
            @Json.Flat Paged<Keyed<AccessJson.Acl>> page,
            @Json.Flat Rights rights) {}

    record QuotaList(
            @Json.Flat Paged<Keyed<AccessJson.QuotaLimit>> page,
            @Json.Flat Rights rights) {}

    /** A row is deleted by its key, since its text may be ambiguous: a name can end with a star. */
    record Keyed<R>(@Json.Flat R row, String id) {}

    record Rights(Optional<String> denial, boolean isEnforced) {}

    UserList users() {
        List<AccessJson.User> users = AccessJson.users(visit.admin().access().entries()).stream()
                .filter(user -> visit.query().admits(user.user()))
                .toList();
        return new UserList(visit.query().page(users, user -> user), rights(Operation.ALTER_ACCESS));
    }

    AclList acls() {
        return new AclList(page(AccessRule.class, AccessJson::rule), rights(Operation.ALTER_ACCESS));
    }

    QuotaList quotas() {
        return new QuotaList(page(Quota.class, AccessJson::quota), rights(Operation.ALTER_CONFIGS));
    }

    private <E extends AccessEntry, R> Paged<Keyed<R>> page(Class<E> kind, Function<E, R> row) {
        List<E> entries = visit.admin().access().entries().stream()
                .filter(entry -> kind.isInstance(entry) && visit.query().admits(entry.toString()))
                .map(kind::cast)
                .toList();
        return visit.query().page(entries, entry -> new Keyed<>(row.apply(entry), entry.key()));
    }

    private Rights rights(Operation toChange) {
        return new Rights(
                visit.denial(toChange, Resource.CLUSTER),
                visit.caller().gatekeeper().isEnforcing());
    }
}
