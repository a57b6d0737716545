package io.lograft.broker.budget;

import io.lograft.broker.access.CallerIdentity;

/** The party that is charged for a share of a broker's resources: a user, or the IP address of an anonymous client. */
public record Tenant(String name) {
    /** The tenant of calls without a known caller. */
    public static final Tenant UNKNOWN = at("unknown");

    public static Tenant of(CallerIdentity who) {
        return who.isAnonymous() ? at(who.host()) : new Tenant(who.principal());
    }

    public static Tenant at(String address) {
        return new Tenant("address " + address);
    }

    @Override
    public String toString() {
        return name;
    }
}
