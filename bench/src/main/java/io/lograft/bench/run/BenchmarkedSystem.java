package io.lograft.bench.run;

import io.lograft.bench.report.BenchSample;

/**
 * A combination of client and brokers that the benchmark measures: Kafka, Lograft with Kafka's client, or Lograft with
 * its SDK.
 */
public enum BenchmarkedSystem {
    KAFKA("Kafka", BenchSample.KAFKA),
    KAFKA_CLIENT("Lograft", BenchSample.KAFKA_CLIENT),
    SDK("SDK", BenchSample.SDK);

    /** Its name in the variable {@code SYSTEMS}. */
    final String shortName;

    final String title;

    BenchmarkedSystem(String shortName, String title) {
        this.shortName = shortName;
        this.title = title;
    }
}
