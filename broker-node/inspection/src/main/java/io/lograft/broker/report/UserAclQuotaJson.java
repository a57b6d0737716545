package io.lograft.broker.report;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Names;
import io.lograft.access.Quota;
import io.lograft.access.RoleMember;
import io.lograft.access.StoredPassword;
import io.lograft.metadata.access.AccessEntryValidator;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The JSON form of users, ACLs and quotas, for the CLI and the web console. Pure. */
public final class UserAclQuotaJson {
    public record User(String user, List<String> mechanisms, List<String> roles, long ruleCount, boolean blocked) {}

    public record Acl(String principal, String permission, String operation, String resource, String host) {}

    public record QuotaLimit(String user, String clientId, String quota, BigDecimal value) {}

    private UserAclQuotaJson() {}

    /** A row for each user who has a password, a role, an ACL, a quota or a block, in order of their names. A group that has a role is listed as {@code Group:NAME}. */
    public static List<User> users(List<AccessEntry> entries) {
        Map<String, List<AccessEntry>> byUser = new TreeMap<>();
        for (AccessEntry entry : entries) {
            userOf(entry)
                    .ifPresent(user -> byUser.computeIfAbsent(user, none -> new ArrayList<>())
                            .add(entry));
        }
        return byUser.entrySet().stream()
                .map(named -> user(named.getKey(), named.getValue()))
                .toList();
    }

    private static User user(String name, List<AccessEntry> theirs) {
        return new User(
                name,
                only(StoredPassword.class, theirs)
                        .map(password -> password.scram().mechanism())
                        .toList(),
                only(RoleMember.class, theirs).map(RoleMember::role).toList(),
                only(AccessRule.class, theirs).count(),
                only(BlockedUser.class, theirs).findAny().isPresent());
    }

    private static <E> Stream<E> only(Class<E> kind, List<AccessEntry> entries) {
        return entries.stream().filter(kind::isInstance).map(kind::cast);
    }

    /**
     * Returns the entries to delete with a user. Blocks and deny ACLs stay, or a removed user who is unblocked
     * could do more than before.
     */
    public static List<AccessEntry> entriesRemovedWith(String user, List<AccessEntry> entries) {
        return entries.stream()
                .filter(entry -> userOf(entry).equals(Optional.of(user)))
                .filter(entry -> !(entry instanceof BlockedUser || (entry instanceof AccessRule rule && rule.isDeny())))
                .toList();
    }

    /**
     * Returns the entry to add when a user is removed, because no certificate or token can be deleted. There is none for
     * a name that cannot be blocked, such as a group's.
     */
    public static List<AccessEntry> blockOfRemoved(String user) {
        List<AccessEntry> block = List.of(new BlockedUser(user));
        return AccessEntryValidator.neverMatching(block).isEmpty() ? block : List.of();
    }

    /** The one user whom an entry is about, if any. */
    private static Optional<String> userOf(AccessEntry entry) {
        String user = switch (entry) {
            case AccessRule rule -> rule.principal().startsWith(Names.USER) ? Names.user(rule.principal()) : "";
            case StoredPassword password -> password.user();
            case RoleMember member -> member.user();
            case Quota quota -> quota.owner().user();
            case BlockedUser blocked -> blocked.user();
        };
        return Set.of("", Names.ANY, Quota.Owner.EACH).contains(user) ? Optional.empty() : Optional.of(user);
    }

    public static Acl rule(AccessRule rule) {
        String permission = rule.isDeny() ? "deny" : "allow";
        return new Acl(rule.principal(), permission, rule.operation().word(), rule.resources(), rule.host());
    }

    public static QuotaLimit quota(Quota quota) {
        String plain = BigDecimal.valueOf(quota.value()).stripTrailingZeros().toPlainString();
        Quota.Owner owner = quota.owner();
        return new QuotaLimit(owner.user(), owner.clientId(), quota.kind().word(), new BigDecimal(plain));
    }

    /** A star stands for each user, or each client id. */
    public static Quota.Owner quotaOwner(String user, String clientId) {
        return new Quota.Owner(part(Names.user(user)), part(clientId));
    }

    private static String part(String written) {
        return written.equals(Names.ANY) ? Quota.Owner.EACH : written;
    }
}
