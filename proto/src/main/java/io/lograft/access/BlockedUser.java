package io.lograft.access;

/** A user who is not let in, whatever certificate, password or token they show. */
public record BlockedUser(String user) implements AccessEntry {
    public BlockedUser {
        Names.checkUser(user);
    }

    @Override
    public String key() {
        return Names.key("block", user);
    }

    @Override
    public String toString() {
        return "block of " + Names.USER + user;
    }
}
