package io.lograft.cli.local;

import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The TCP ports of a cluster on one machine. Broker i has the gRPC port {@code base + 10 (i - 1)}. Relative to that
 * port, Raft is at +1, HTTP at +2, the schema registry at +4, and the REST API for records at +5.
 *
 * @param base the gRPC port of broker 1
 * @param kafkaBase the Kafka port of broker 1, with the other brokers on the following ports; 0 for no Kafka ports, or
 *     {@link #DEFAULT_KAFKA_BASE} for the default ones
 */
record LocalClusterPorts(int base, int kafkaBase) {
    /**
     * Selects the default Kafka ports: from 9092 on if the gRPC port is the default too, and otherwise the one after
     * each broker's HTTP port.
     */
    static final int DEFAULT_KAFKA_BASE = -1;

    private static final int GRPC_DEFAULT = 7400;
    private static final int KAFKA_DEFAULT = 9092;
    private static final int STEP = 10;
    private static final int PORT_MAX = 65_535;

    LocalClusterPorts {
        if (base < 1 || base > PORT_MAX) {
            throw new IllegalArgumentException("port " + base + " is not in 1.." + PORT_MAX);
        }
        if (kafkaBase < DEFAULT_KAFKA_BASE || kafkaBase > PORT_MAX) {
            throw new IllegalArgumentException("port " + kafkaBase + " is not in 0.." + PORT_MAX);
        }
    }

    int grpc(int brokerId) {
        return base + STEP * (brokerId - 1);
    }

    int raft(int brokerId) {
        return grpc(brokerId) + 1;
    }

    int http(int brokerId) {
        return grpc(brokerId) + 2;
    }

    /** Returns the schema registry's port, or empty if it is out of range or collides with a Kafka port. */
    OptionalInt registry(int brokerId, int brokerCount) {
        return unlessKafkas(grpc(brokerId) + 4, brokerCount);
    }

    /** Returns the rest:// listener's port, or empty if it is out of range or collides with a Kafka port. */
    OptionalInt rest(int brokerId, int brokerCount) {
        return unlessKafkas(grpc(brokerId) + 5, brokerCount);
    }

    private OptionalInt unlessKafkas(int port, int brokerCount) {
        boolean isKafkas =
                IntStream.rangeClosed(1, brokerCount).anyMatch(id -> kafka(id).orElse(0) == port);
        return isKafkas || port > PORT_MAX ? OptionalInt.empty() : OptionalInt.of(port);
    }

    /** Returns the Kafka port, or empty if that listener is disabled. */
    OptionalInt kafka(int brokerId) {
        if (kafkaBase == 0) {
            return OptionalInt.empty();
        }
        if (kafkaBase == DEFAULT_KAFKA_BASE && base != GRPC_DEFAULT) {
            return OptionalInt.of(grpc(brokerId) + 3);
        }
        return OptionalInt.of((kafkaBase == DEFAULT_KAFKA_BASE ? KAFKA_DEFAULT : kafkaBase) + brokerId - 1);
    }

    /** Returns whether a port is among the ten that each of this many brokers has from its gRPC port on. */
    boolean isWithin(int port, int brokerCount) {
        return port >= base && port < grpc(brokerCount) + STEP;
    }

    /** Returns whether the ports of this many brokers stay within the valid range. */
    boolean holds(int brokerCount) {
        return Math.max(http(brokerCount), kafka(brokerCount).orElse(0)) <= PORT_MAX;
    }

    /** Returns true if the user has chosen the Kafka ports. */
    boolean isKafkaPortNamed() {
        return kafkaBase != DEFAULT_KAFKA_BASE;
    }
}
