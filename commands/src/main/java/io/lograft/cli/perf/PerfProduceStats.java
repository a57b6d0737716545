package io.lograft.cli.perf;

import io.lograft.cli.TextTable;
import io.lograft.cli.load.LoadTestAckStats;
import io.lograft.client.LograftException;
import io.lograft.client.RecordMetadata;
import io.lograft.model.ErrorCode;
import java.util.Optional;

/**
 * Collects the latencies and failures of a {@code perf produce} run. It also tracks the lowest number of replicas that
 * held, and that had flushed, a record when it was acknowledged. The threading rules are those of
 * {@link LoadTestAckStats}.
 */
final class PerfProduceStats {
    private static final double MICROS_PER_MS = 1000;

    private final LoadTestAckStats acks = new LoadTestAckStats();
    private int leastHolding = Integer.MAX_VALUE;
    private int leastFlushed = Integer.MAX_VALUE;
    private volatile boolean isTopicDeleted;

    void acknowledged(RecordMetadata written, long dueNs) {
        leastHolding = Math.min(leastHolding, written.replicasHolding());
        leastFlushed = Math.min(leastFlushed, written.replicasFlushed());
        acks.acknowledged(dueNs, System.nanoTime());
    }

    void failed(LograftException failure) {
        acks.failed(failure);
        if (failure.code() == ErrorCode.UNKNOWN_TOPIC) {
            isTopicDeleted = true;
        }
    }

    /** Returns true once a record has failed for lack of its topic. Any thread may call this at any time. */
    boolean isTopicDeleted() {
        return isTopicDeleted;
    }

    LoadTestAckStats acks() {
        return acks;
    }

    PerfJson.Acknowledged json() {
        return new PerfJson.Acknowledged(
                acks.failedCount(),
                Optional.ofNullable(acks.firstFailure()).map(Throwable::getMessage),
                new PerfJson.Latency(
                        PerfThroughputStats.rounded(acks.latenciesUs().getMean() / MICROS_PER_MS),
                        acks.latencyMs(50),
                        acks.latencyMs(95),
                        acks.latencyMs(99),
                        acks.latencyMs(99.9),
                        acks.latencyMs(100)),
                acks.acknowledgedCount() == 0 ? 0 : leastHolding,
                acks.acknowledgedCount() == 0 ? 0 : leastFlushed);
    }

    void addTo(TextTable table) {
        table.row("latency p50 ms", PerfThroughputStats.decimal(acks.latencyMs(50)));
        table.row("latency p95 ms", PerfThroughputStats.decimal(acks.latencyMs(95)));
        table.row("latency p99 ms", PerfThroughputStats.decimal(acks.latencyMs(99)));
        table.row("latency p99.9 ms", PerfThroughputStats.decimal(acks.latencyMs(99.9)));
        table.row("latency max ms", PerfThroughputStats.decimal(acks.latencyMs(100)));
        table.row("failed", PerfThroughputStats.grouped(acks.failedCount()));
        table.row("replicas holding, least", acks.acknowledgedCount() == 0 ? 0 : leastHolding);
        table.row("replicas flushed, least", acks.acknowledgedCount() == 0 ? 0 : leastFlushed);
    }
}
