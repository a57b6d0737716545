package io.lograft.access;

/** A user's membership in a role. The ACLs for {@code Role:role} then apply to the user. */
public record RoleMember(String role, String user) implements AccessEntry {
    public RoleMember {
        Names.check("a role's name", role);
        Names.checkUser(user);
    }

    @Override
    public String key() {
        return Names.key("member", role, user);
    }

    @Override
    public String toString() {
        return "role " + role + " of " + Names.USER + user;
    }
}
