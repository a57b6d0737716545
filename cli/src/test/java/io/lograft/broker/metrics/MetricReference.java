package io.lograft.broker.metrics;

import io.lograft.options.Extensions;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the reference of metrics from {@link Metric}. */
final class MetricReference {
    private static final String INTRODUCTION = """
            # Metrics

            <!-- DocumentedMetricsTest writes this page from Metric.java and the options' metrics. Do not edit it. -->

            Every broker serves these metrics at `GET /metrics` on its HTTP port (7402), in Prometheus's text format.
            [Monitoring and alerts](../book/monitoring.md) covers the alert rules and the dashboard.

            - The names of counters get the suffix `_total`.
            - Summaries have the quantiles 0.5, 0.99 and 0.999.
            - Histograms have buckets from 0.25 ms to 60 s. Unlike quantiles, they add up over brokers.
            - The metrics of the JVM, the process and the gRPC server have Micrometer's names, and are not listed here.
            """;

    private MetricReference() {}

    static String page() {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (MetricDefinition.Section section : MetricDefinition.Section.values()) {
            page.append("\n## ")
                    .append(opening(section))
                    .append("\n\n| metric | type | labels | meaning |\n|---|---|---|---|\n");
            Stream.concat(
                            Stream.of(Metric.values()),
                            Extensions.all().stream().flatMap(option -> option.metrics().stream()))
                    .filter(metric -> metric.section() == section)
                    .map(MetricReference::row)
                    .forEach(page::append);
        }
        return page.toString();
    }

    private static String opening(MetricDefinition.Section section) {
        return switch (section) {
            case CLUSTER ->
                "Cluster\n\nEvery broker reports these cluster-wide values. Aggregate them with `max()`, not `sum()`.";
            case BROKER -> "Broker";
            case RECORDS -> "Records";
            case REQUESTS -> """
                    Requests

                    `protocol` is `kafka`, `grpc`, `rest` (plain HTTP), `registry` or `http` (health, metrics and the console).
                    `request` is Kafka's name of the request, the gRPC method, or the HTTP route. Calls between brokers
                    do not count. The times include all waiting: a `Fetch` waits for records, and a `JoinGroup` for the other members.
                    Batches that a gRPC stream refuses are in `lograft_refused_batches`.""";
            case CLIENTS -> """
                    Clients

                    These cover both protocols. A broker names at most 100 pairs of user and client id, and prefers the busiest. The
                    rest counts under the client id `(other)`. Aggregate them over brokers with `sum()`. See
                    [Clients](../book/monitoring.md#find-a-client-that-floods-the-cluster).""";
            case TOPICS ->
                "Topics\n\nYou get these only from `/metrics?detail=topic`. Aggregate them over brokers with `sum()`.";
            case GROUPS -> """
                    Groups

                    A group's metrics come from its coordinator, which asks the partitions' leaders at each scrape. A partition adds
                    nothing to the lag if the group has no offset in it, or if its leader does not answer within two seconds. A broker
                    that cannot reach a controller reports no groups. The lag ends at the last stable offset, so records behind an open
                    transaction do not count.""";
            case TRANSACTIONS -> """
                    Transactions

                    The gauges come from the partitions' leaders, so they also show a transaction that no coordinator knows. The age
                    counts from the first record that a replica stored, and can start again when its broker restarts. See
                    [Transactions](../repair/open-transactions.md).""";
            case QUEUES -> """
                    Queues

                    A queue's metrics come from the leaders of its partitions. After a change of leader they are missing for a few
                    seconds. The counters are stored with the queue, and start again when it is reset.""";
            case SCHEMAS -> "Schemas\n\nEvery broker has the whole registry. Aggregate its gauges with `max()`.";
            case MIRRORS ->
                "Mirrors\n\nEach broker reports the partitions that it leads. See [Mirrors](../mirrors/README.md).";
            case DISKS -> "Disks";
            case COMPACTION -> "Compaction";
            case REMOTE -> "Remote storage";
            case SECURITY -> "Security";
            case LIMITS -> "Connections and limits\n\n[Limits](limits.md) explains each limit.";
        };
    }

    private static String row(MetricDefinition metric) {
        return "| `%s` | %s | %s | %s |\n"
                .formatted(
                        metric.baseName(),
                        metric.type().name().toLowerCase(Locale.ROOT),
                        metric.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", ")),
                        metric.description());
    }
}
