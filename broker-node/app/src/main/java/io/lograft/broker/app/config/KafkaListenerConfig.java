package io.lograft.broker.app.config;

import java.util.List;

/**
 * The broker's configuration of its Kafka protocol listeners.
 *
 * @param listeners in their configured order
 * @param names the listeners' names in upper case; if empty, all brokers must use the same order
 * @param isExplicit false if the default listeners apply; a port that is in use then does not fail the start
 * @param createsTopics true if a topic is created automatically when a client uses it
 */
public record KafkaListenerConfig(
        List<Listener> listeners, List<String> names, boolean isExplicit, boolean createsTopics) {
    /** The configuration without Kafka listeners. */
    public static final KafkaListenerConfig NONE = new KafkaListenerConfig(List.of(), List.of(), true, false);

    public KafkaListenerConfig {
        listeners = List.copyOf(listeners);
        names = List.copyOf(names);
    }

    /**
     * One port.
     *
     * @param advertised where its clients reach it; its port is 0 while the listener's is
     */
    public record Listener(HostPort address, HostPort advertised) {}
}
