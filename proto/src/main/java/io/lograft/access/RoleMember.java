package io.lograft.access;

import java.util.Optional;

/**
 * The membership of a user, or of a group, in a role. The ACLs for {@code Role:role} then apply to that user, or to
 * every user whose token lists that group.
 *
 * @param user a user's name, or {@code Group:NAME}
 */
public record RoleMember(String role, String user) implements AccessEntry {
    public RoleMember {
        Names.check("a role's name", role);
        Names.checkUser(user);
    }

    /** Returns the membership of a group, which is named exactly as the tokens spell it. */
    public static RoleMember ofGroup(String role, String group) {
        return new RoleMember(role, Names.GROUP + group);
    }

    /** Returns the name of the group, or empty if the member is a user. */
    public Optional<String> group() {
        return user.startsWith(Names.GROUP) ? Optional.of(user.substring(Names.GROUP.length())) : Optional.empty();
    }

    @Override
    public String key() {
        return Names.key("member", role, user);
    }

    @Override
    public String toString() {
        return "role " + role + " of " + (group().isPresent() ? user : Names.USER + user);
    }
}
