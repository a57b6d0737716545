package io.lograft.bench.cluster;

import java.util.Map;
import java.util.Set;

/**
 * Describes the cluster that a benchmark case needs. Consecutive cases with equal descriptions share their brokers,
 * which stay warm.
 *
 * @param settings for the brokers of both systems. Kafka ignores those that it does not know.
 * @param services what Lograft's brokers have besides their usual listeners
 */
public record BenchClusterSpec(
        int brokers, Hardware hardware, Security security, Map<String, String> settings, Set<Service> services) {
    public static final BenchClusterSpec ONE = new BenchClusterSpec(1, Hardware.LOCAL, Security.PLAINTEXT, Map.of());
    public static final BenchClusterSpec THREE = new BenchClusterSpec(3, Hardware.LOCAL, Security.PLAINTEXT, Map.of());
    public static final BenchClusterSpec TLS = new BenchClusterSpec(3, Hardware.LOCAL, Security.TLS, Map.of());

    /** The short probation lets the next round begin soon after a disk has recovered. */
    public static final BenchClusterSpec CLOUD =
            new BenchClusterSpec(3, Hardware.CLOUD, Security.PLAINTEXT, Map.of("health.probation.ms", "2000"));

    /** The disks and links of the brokers. */
    public enum Hardware {
        LOCAL,

        /** A broker gets 3,000 fsyncs a second of at least 1 ms each. Bytes take 1 ms to reach it, and 1 ms back. */
        CLOUD
    }

    /** How the connections of clients, of replication and of the quorum are protected. */
    public enum Security {
        PLAINTEXT,

        /** Both ends of each connection have a certificate. */
        TLS,

        /** Clients may also sign in with SCRAM, and Kafka has its standard authorizer. */
        TLS_AND_USERS
    }

    /** A service that only some cases need. */
    public enum Service {
        /** The listeners for records over HTTP, and for the schema registry. */
        HTTP,
        OBJECT_STORE
    }

    public BenchClusterSpec(int brokers, Hardware hardware, Security security, Map<String, String> settings) {
        this(brokers, hardware, security, settings, Set.of());
    }

    public BenchClusterSpec with(Service service) {
        return new BenchClusterSpec(brokers, hardware, security, settings, Set.of(service));
    }

    public BenchClusterSpec withSettings(Map<String, String> others) {
        return new BenchClusterSpec(brokers, hardware, security, others, services);
    }

    public short replicas() {
        return (short) Math.min(3, brokers);
    }
}
