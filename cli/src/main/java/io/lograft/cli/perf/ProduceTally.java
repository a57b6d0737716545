package io.lograft.cli.perf;

import io.lograft.broker.report.Json;
import io.lograft.cli.Table;
import io.lograft.cli.load.AckTally;
import io.lograft.client.RecordMetadata;
import java.util.Map;

/** The outcomes of the records of a run, and how well the acknowledged ones were stored. Threads: as {@link AckTally}. */
final class ProduceTally {
    private static final double MICROS_PER_MS = 1000;

    private final AckTally acks = new AckTally();
    private int leastHolding = Integer.MAX_VALUE;
    private int leastFlushed = Integer.MAX_VALUE;

    void acknowledged(RecordMetadata written, long dueNs) {
        leastHolding = Math.min(leastHolding, written.replicasHolding());
        leastFlushed = Math.min(leastFlushed, written.replicasFlushed());
        acks.acknowledged(dueNs, System.nanoTime());
    }

    AckTally acks() {
        return acks;
    }

    void addTo(Map<String, Object> document) {
        document.put("failed", acks.failedCount());
        document.put(
                "firstFailure",
                acks.firstFailure() == null ? null : acks.firstFailure().getMessage());
        document.put(
                "latencyMs",
                Json.object(
                        "mean", Figures.rounded(acks.latenciesUs().getMean() / MICROS_PER_MS),
                        "p50", acks.latencyMs(50),
                        "p95", acks.latencyMs(95),
                        "p99", acks.latencyMs(99),
                        "p999", acks.latencyMs(99.9),
                        "max", acks.latencyMs(100)));
        document.put("leastReplicasHolding", acks.acknowledgedCount() == 0 ? 0 : leastHolding);
        document.put("leastReplicasFlushed", acks.acknowledgedCount() == 0 ? 0 : leastFlushed);
    }

    void addTo(Table table) {
        table.row("latency p50 ms", Figures.decimal(acks.latencyMs(50)));
        table.row("latency p95 ms", Figures.decimal(acks.latencyMs(95)));
        table.row("latency p99 ms", Figures.decimal(acks.latencyMs(99)));
        table.row("latency p99.9 ms", Figures.decimal(acks.latencyMs(99.9)));
        table.row("latency max ms", Figures.decimal(acks.latencyMs(100)));
        table.row("failed", Figures.grouped(acks.failedCount()));
        table.row("replicas holding, least", acks.acknowledgedCount() == 0 ? 0 : leastHolding);
        table.row("replicas flushed, least", acks.acknowledgedCount() == 0 ? 0 : leastFlushed);
    }
}
