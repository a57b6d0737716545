package io.lograft.broker.access.login;

import java.util.Set;

/**
 * The listeners and mechanisms with which SASL is allowed without TLS.
 *
 * @param listeners the indexes of Kafka listeners, from 0
 */
public record PlaintextSaslConfig(Set<Integer> listeners, Set<String> mechanisms) {
    public static final PlaintextSaslConfig NOWHERE = new PlaintextSaslConfig(Set.of(), Set.of());

    public PlaintextSaslConfig {
        listeners = Set.copyOf(listeners);
        mechanisms = Set.copyOf(mechanisms);
    }

    boolean allows(int listener, String mechanism) {
        return listeners.contains(listener) && mechanisms.contains(mechanism);
    }
}
