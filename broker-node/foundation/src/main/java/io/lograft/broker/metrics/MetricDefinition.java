package io.lograft.broker.metrics;

import java.util.List;

/** What a scrape and the reference say about one metric. The core and each option list theirs in an enum. */
public interface MetricDefinition {
    /** The part of the reference that lists a metric. */
    enum Section {
        CLUSTER,
        BROKER,
        RECORDS,
        REQUESTS,
        CLIENTS,
        TOPICS,
        GROUPS,
        TRANSACTIONS,
        QUEUES,
        SCHEMAS,
        MIRRORS,
        DISKS,
        COMPACTION,
        REMOTE,
        SECURITY,
        LIMITS
    }

    /** The types of Prometheus. */
    enum Type {
        GAUGE,
        COUNTER,
        SUMMARY,
        HISTOGRAM
    }

    Section section();

    Type type();

    /** The name without the suffix that a counter gets. */
    String baseName();

    String description();

    List<String> labels();
}
