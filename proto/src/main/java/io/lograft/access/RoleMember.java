package io.lograft.access;

/** A user to whom the rules for {@code Role:role} apply. */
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
