package io.lograft.access;

/** A user whom the brokers reject, even with a valid certificate, password or token. */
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
