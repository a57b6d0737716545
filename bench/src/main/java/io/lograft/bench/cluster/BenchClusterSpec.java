package io.lograft.bench.cluster;

import java.util.Map;

/**
 * Describes the cluster that a benchmark case needs. Consecutive cases with equal descriptions share their brokers,
 * which stay warm.
 *
 * @param settings for Lograft's brokers
 */
public record BenchClusterSpec(int brokers, Hardware hardware, Security security, Map<String, String> settings) {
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
        TLS
    }

    public short replicas() {
        return (short) Math.min(3, brokers);
    }
}
