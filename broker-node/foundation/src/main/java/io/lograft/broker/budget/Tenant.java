package io.lograft.broker.budget;

import io.lograft.broker.access.Identity;

/** The party that a share of a broker is counted for: a user, or an address if its client has no identity. */
public record Tenant(String name) {
    public static Tenant of(Identity who) {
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
