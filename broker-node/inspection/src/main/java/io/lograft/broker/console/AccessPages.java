package io.lograft.broker.console;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.broker.report.AccessJson;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The JSON of the pages about users, ACLs and quotas. */
record AccessPages(Visit visit) {

    Map<String, Object> users() {
        List<Map<String, Object>> users = AccessJson.users(
                        visit.admin().access().entries())
                .stream()
                .filter(user -> visit.query().admits(user.get("user").toString()))
                .toList();
        return withRights(visit.query().page(users, user -> user), Operation.ALTER_ACCESS);
    }

    Map<String, Object> acls() {
        return withRights(page(AccessRule.class, AccessJson::rule), Operation.ALTER_ACCESS);
    }

    Map<String, Object> quotas() {
        return withRights(page(Quota.class, AccessJson::quota), Operation.ALTER_CONFIGS);
    }

    /** A row is deleted by its key, since its text may be ambiguous: a name can end with a star. */
    private <E extends AccessEntry> Map<String, Object> page(Class<E> kind, Function<E, Map<String, Object>> json) {
        List<E> entries = visit.admin().access().entries().stream()
                .filter(entry -> kind.isInstance(entry) && visit.query().admits(entry.toString()))
                .map(kind::cast)
                .toList();
        return visit.query().page(entries, entry -> {
            Map<String, Object> row = json.apply(entry);
            row.put("id", entry.key());
            return row;
        });
    }

    private Map<String, Object> withRights(Map<String, Object> page, Operation toChange) {
        page.put("denial", visit.denial(toChange, Resource.CLUSTER));
        page.put("isEnforced", visit.caller().gatekeeper().isEnforcing());
        return page;
    }
}
