package io.lograft.bench.run;

import io.lograft.bench.report.BenchSample;

/** A client together with the brokers that it talks to. */
public enum Contender {
    KAFKA("Kafka", BenchSample.KAFKA),
    KAFKA_CLIENT("Lograft", BenchSample.KAFKA_CLIENT),
    SDK("SDK", BenchSample.SDK);

    /** Its name in the variable {@code SYSTEMS}. */
    final String shortName;

    final String title;

    Contender(String shortName, String title) {
        this.shortName = shortName;
        this.title = title;
    }
}
