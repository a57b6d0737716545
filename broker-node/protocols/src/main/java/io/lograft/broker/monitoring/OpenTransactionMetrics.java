package io.lograft.broker.monitoring;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Metrics about the open transactions in the partitions that this broker leads: their count, their age, and the records
 * that they hold back from {@code read_committed} consumers.
 *
 * @param open an entry for each partition of each open transaction
 */
public record OpenTransactionMetrics(long heldBackRecords, List<PartitionProducerStatus> open) {
    private static final long QUERY_TIMEOUT_MS = 1_000;

    /** Asks only the partitions that hold records back. If one answers late, its transactions are left out. */
    public static CompletableFuture<OpenTransactionMetrics> of(Collection<ReplicaRuntime> replicas) {
        long records = 0;
        List<CompletableFuture<List<PartitionProducerStatus>>> responses = new ArrayList<>();
        for (ReplicaRuntime replica : replicas) {
            ReplicaReadBounds view = replica.view();
            if (view.isLeader() && view.lastStableOffset() < view.highWatermark()) {
                records += view.highWatermark() - Math.max(view.lastStableOffset(), view.logStartOffset());
                responses.add(replica.queries()
                        .openTransactions()
                        .completeOnTimeout(List.of(), QUERY_TIMEOUT_MS, TimeUnit.MILLISECONDS));
            }
        }
        long heldBackRecords = records;
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(all -> new OpenTransactionMetrics(
                        heldBackRecords,
                        responses.stream()
                                .flatMap(response -> response.join().stream())
                                .toList()));
    }

    /** Returns the metrics in the Prometheus text format. */
    public String metrics(long wallMs) {
        long oldestMs =
                open.stream().mapToLong(PartitionProducerStatus::openedMs).reduce(wallMs, Math::min);
        long count = open.stream()
                .map(PartitionProducerStatus::producerId)
                .distinct()
                .count();
        return gauge(Metric.OLDEST_TRANSACTION, (wallMs - oldestMs) / 1_000.0)
                + gauge(Metric.OPEN_TRANSACTIONS, count)
                + gauge(Metric.HELD_BACK_RECORDS, heldBackRecords);
    }

    private static String gauge(Metric metric, Number value) {
        MetricFamily family = new MetricFamily(metric);
        family.add(value);
        return family.text();
    }
}
