package io.lograft.broker.app.config;

import java.util.List;

/**
 * Kafka's protocol.
 *
 * @param listeners in their order
 * @param names of the listeners, in capitals; empty if they have none, and then all brokers need the same order
 * @param isAsked false where no listener is configured: then a port that is taken does not keep the broker from
 *     starting
 * @param createsTopics a topic is made when a client wants to use it
 */
public record KafkaConfig(List<Listener> listeners, List<String> names, boolean isAsked, boolean createsTopics) {
    /** A broker that speaks no such protocol. */
    public static final KafkaConfig NONE = new KafkaConfig(List.of(), List.of(), true, false);

    public KafkaConfig {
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
