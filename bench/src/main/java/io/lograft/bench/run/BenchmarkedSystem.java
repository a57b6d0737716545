package io.lograft.bench.run;

import io.lograft.bench.report.BenchSample;

/**
 * A combination of client and brokers that the benchmark measures: Kafka as it comes or with fsync, and Lograft with
 * Kafka's client or with its SDK.
 */
public enum BenchmarkedSystem {
    KAFKA("Kafka", BenchSample.KAFKA),
    KAFKA_FSYNC("Kafka+fsync", BenchSample.KAFKA_FSYNC),
    KAFKA_CLIENT("Lograft", BenchSample.KAFKA_CLIENT),
    SDK("SDK", BenchSample.SDK),

    /** The brokers of {@code BASELINE}, which stand in the place of Kafka's, with this checkout's SDK. */
    BASELINE_SDK("baseline+SDK", BenchSample.BASELINE_SDK),

    /** Another load on Lograft's brokers, for a feature that Kafka does not have. */
    REFERENCE("reference", BenchSample.REFERENCE);

    /** Its name in the variable {@code SYSTEMS}. */
    final String shortName;

    public final String title;

    BenchmarkedSystem(String shortName, String title) {
        this.shortName = shortName;
        this.title = title;
    }

    public boolean hasKafkaBrokers() {
        return this == KAFKA || this == KAFKA_FSYNC || this == BASELINE_SDK;
    }

    boolean usesSdk() {
        return this == SDK || this == BASELINE_SDK;
    }
}
