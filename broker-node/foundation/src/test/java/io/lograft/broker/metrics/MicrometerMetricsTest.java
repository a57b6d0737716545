package io.lograft.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import org.junit.jupiter.api.Test;

class MicrometerMetricsTest {
    @Test
    void refusedBatchesAreCountedByReasonToo() {
        try (MicrometerMetrics metrics = new MicrometerMetrics()) {
            metrics.produceRefused(ErrorCode.NOT_ENOUGH_REPLICAS);
            metrics.produceRefused(ErrorCode.NOT_ENOUGH_REPLICAS);
            metrics.produceRefused(ErrorCode.DISK_FULL);
            assertThat(metrics.scrape().lines())
                    .contains(
                            "lograft_produce_refused_batches_total 3.0",
                            "lograft_refused_batches_total{reason=\"DISK_FULL\"} 1.0",
                            "lograft_refused_batches_total{reason=\"NOT_ENOUGH_REPLICAS\"} 2.0");
        }
    }

    @Test
    void valuesOfOneMetricAreDistinguishedByLabel() {
        try (MicrometerMetrics metrics = new MicrometerMetrics()) {
            metrics.register(Metric.DIRECTORY_FREE_BYTES, "/a", () -> 1);
            metrics.register(Metric.DIRECTORY_FREE_BYTES, "/b \"x\"", () -> 2);
            assertThat(metrics.scrape().lines())
                    .contains(
                            "lograft_log_directory_free_bytes{directory=\"/a\"} 1.0",
                            "lograft_log_directory_free_bytes{directory=\"/b \\\"x\\\"\"} 2.0");
        }
    }
}
