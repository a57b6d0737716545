package io.lograft.cli.perf;

import io.lograft.cli.Table;
import io.lograft.cli.load.AckTally;
import io.lograft.client.RecordMetadata;
import java.util.Optional;

/**
 * Collects the latencies and failures of a {@code perf produce} run, and the fewest replicas that held and flushed an
 * acknowledged record. The threading rules are those of {@link AckTally}.
 */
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

    PerfJson.Acknowledged json() {
        return new PerfJson.Acknowledged(
                acks.failedCount(),
                Optional.ofNullable(acks.firstFailure()).map(Throwable::getMessage),
                new PerfJson.Latency(
                        Figures.rounded(acks.latenciesUs().getMean() / MICROS_PER_MS),
                        acks.latencyMs(50),
                        acks.latencyMs(95),
                        acks.latencyMs(99),
                        acks.latencyMs(99.9),
                        acks.latencyMs(100)),
                acks.acknowledgedCount() == 0 ? 0 : leastHolding,
                acks.acknowledgedCount() == 0 ? 0 : leastFlushed);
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
