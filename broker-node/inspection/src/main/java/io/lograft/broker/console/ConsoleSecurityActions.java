package io.lograft.broker.console;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.access.StoredPassword;
import io.lograft.broker.report.UserAclQuotaJson;
import io.lograft.client.Access;
import io.lograft.metadata.access.UnmatchedAccessFinder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Handles the web console's requests that change users, roles, ACLs and quotas. */
record ConsoleSecurityActions(ConsoleRequest visit) {
    /** A change that is made, with the names in it that match nobody. */
    record Warned(List<String> warnings) {}

    /**
     * Creates a user. It rejects a name that already has a password, because a new one would lock out that user's
     * clients.
     */
    void createUser() {
        String user = user();
        if (access().currentEntries().stream()
                .anyMatch(entry ->
                        entry instanceof StoredPassword stored && stored.user().equals(user))) {
            throw new IllegalArgumentException("the user '" + user + "' exists already");
        }
        setPassword();
    }

    void setPassword() {
        String user = Names.checkUser(user());
        if (user.contains(":")) {
            throw new IllegalArgumentException("the name of a user with a password must not contain a colon");
        }
        access().setPassword(user, visit.query().text("password"));
    }

    /** Replaces the user's roles. */
    Warned setRoles() {
        String user = user();
        List<RoleMember> wanted = memberships(user);
        List<AccessEntry> dropped = access().currentEntries().stream()
                .filter(entry ->
                        entry instanceof RoleMember member && member.user().equals(user) && !wanted.contains(member))
                .toList();
        if (!wanted.isEmpty() || !dropped.isEmpty()) {
            access().alter(wanted, dropped);
        }
        return warned(wanted);
    }

    /** Gives roles to a group of tokens, beside those that it has. */
    Warned addGroup() {
        String group = visit.query().required("group").strip().replaceFirst("^" + Names.GROUP, "");
        List<RoleMember> wanted = memberships(Names.GROUP + group);
        if (wanted.isEmpty()) {
            throw new IllegalArgumentException("name at least one role");
        }
        access().alter(wanted, List.of());
        return warned(wanted);
    }

    private List<RoleMember> memberships(String member) {
        return Stream.of(visit.query().text("roles").split(",", -1))
                .map(role -> role.strip().replaceFirst("^" + Names.ROLE, ""))
                .filter(role -> !role.isEmpty())
                .distinct()
                .map(role -> new RoleMember(role, member))
                .toList();
    }

    void block() {
        access().put(new BlockedUser(user()));
    }

    void unblock() {
        access().remove(new BlockedUser(user()));
    }

    void deleteUser() {
        List<AccessEntry> theirs = UserAclQuotaJson.entriesRemovedWith(user(), access().currentEntries());
        if (theirs.isEmpty()) {
            throw new IllegalArgumentException("'" + user() + "' has no password, role, quota or ACL that allows");
        }
        access().alter(UserAclQuotaJson.blockOfRemoved(user()), theirs);
    }

    Warned createAcl() {
        AccessRule rule = rule(visit.query());
        access().put(rule);
        return warned(List.of(rule));
    }

    /** This broker may not have applied the change yet. A user who may set quotas need not see the roles. */
    private Warned warned(List<? extends AccessEntry> added) {
        if (!visit.caller().may(Operation.DESCRIBE, Resource.CLUSTER)) {
            return new Warned(List.of());
        }
        List<AccessEntry> all =
                new ArrayList<>(visit.caller().authorizer().image().access().values());
        all.addAll(added);
        return new Warned(new UnmatchedAccessFinder(all).warnings(added));
    }

    static AccessRule rule(ConsoleQueryParameters query) {
        String host = query.text("host").strip();
        AccessRule rule = AccessRule.allow(
                        query.required("principal").strip(),
                        Operation.parse(query.required("operation")),
                        query.required("resource").strip())
                .from(host.isEmpty() ? Names.ANY : host);
        return switch (query.text("permission")) {
            case "allow" -> rule;
            case "deny" -> rule.denying();
            default -> throw new IllegalArgumentException("permission must be allow or deny");
        };
    }

    Warned setQuota() {
        Quota quota = quota(visit.query());
        access().put(quota);
        return warned(List.of(quota));
    }

    static Quota quota(ConsoleQueryParameters query) {
        Quota.Owner owner = UserAclQuotaJson.quotaOwner(query.text("user"), query.text("clientId"));
        String limit = query.required("limit").strip();
        if (!limit.matches("[0-9]+(\\.[0-9]+)?")) {
            throw new IllegalArgumentException("limit is '" + limit + "', not a number");
        }
        return new Quota(owner, Quota.Kind.parse(query.required("quota")), Double.parseDouble(limit));
    }

    void deleteAcl() {
        delete(AccessRule.class, "ACL");
    }

    void deleteQuota() {
        delete(Quota.class, "quota");
    }

    private void delete(Class<? extends AccessEntry> kind, String word) {
        String key = visit.query().required("id");
        access().remove(access().currentEntries().stream()
                .filter(entry -> kind.isInstance(entry) && entry.key().equals(key))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("this " + word + " does not exist any more")));
    }

    private String user() {
        return Names.user(visit.query().required("user"));
    }

    private Access access() {
        return visit.admin().access();
    }
}
