package io.lograft.metadata.access;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Names;
import io.lograft.access.Quota;
import io.lograft.access.RoleMember;
import io.lograft.access.StoredPassword;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the entries that match nobody now, such as a denial for a misspelled role. They are valid, because a later change
 * can give them an effect. Users who sign in with a token or a certificate are not stored, so a user's name is doubted
 * only if it is that of a role. Pure.
 */
public final class UnmatchedAccessFinder {
    private static final Set<String> BUILT_IN_ROLES = Set.of("admin", "operator", "viewer");

    private final Set<String> rolesWithMembers = new HashSet<>();
    private final Set<String> rolesWithAcls = new HashSet<>(BUILT_IN_ROLES);
    private final Set<String> knownUsers = new HashSet<>();

    /** {@code all} has the entries of the cluster after the change. */
    public UnmatchedAccessFinder(Collection<? extends AccessEntry> all) {
        for (AccessEntry entry : all) {
            switch (entry) {
                case RoleMember member -> {
                    rolesWithMembers.add(member.role());
                    knownUsers.add(member.user());
                }
                case AccessRule rule -> roleOf(rule).ifPresent(rolesWithAcls::add);
                case StoredPassword password -> knownUsers.add(password.user());
                case BlockedUser _, Quota _ -> {
                    // These do not show that their user exists.
                }
            }
        }
    }

    /** Returns one sentence for each name in these entries that matches nobody, or gives nothing. */
    public List<String> warnings(Collection<? extends AccessEntry> entries) {
        return entries.stream()
                .flatMap(entry -> warning(entry).stream())
                .distinct()
                .toList();
    }

    private Optional<String> warning(AccessEntry entry) {
        return switch (entry) {
            case AccessRule rule ->
                roleOf(rule).isPresent()
                        ? roleOf(rule)
                                .filter(role -> !rolesWithMembers.contains(role))
                                .map(role -> "role " + role + " has no members yet, so its ACLs apply to nobody")
                        : ifRole(
                                Names.user(rule.principal()),
                                "for the role's members, write "
                                        + rule.principal().replaceFirst("^" + Names.USER, Names.ROLE));
            case RoleMember member ->
                Optional.of(member.role())
                        .filter(role -> !rolesWithAcls.contains(role))
                        .map(role -> "role " + role + " has no ACLs yet, so it gives its members no right");
            case BlockedUser block -> ifRole(block.user(), "a block does not apply to the role's members");
            case Quota quota -> ifRole(quota.owner().user(), "a quota does not apply to the role's members");
            case StoredPassword _ -> Optional.empty();
        };
    }

    /** The user {@code admin} has a certificate in every secure cluster. */
    private Optional<String> ifRole(String user, String advice) {
        boolean isRole = (rolesWithMembers.contains(user) || rolesWithAcls.contains(user)) && !user.equals("admin");
        return isRole && !knownUsers.contains(user)
                ? Optional.of("the cluster knows no user " + user + ", but a role of that name; " + advice)
                : Optional.empty();
    }

    private static Optional<String> roleOf(AccessRule rule) {
        return rule.principal().startsWith(Names.ROLE)
                ? Optional.of(rule.principal().substring(Names.ROLE.length()))
                : Optional.empty();
    }
}
