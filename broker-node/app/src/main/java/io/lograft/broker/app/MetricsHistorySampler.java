package io.lograft.broker.app;

import io.lograft.broker.monitoring.MetricsTimeSeries;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically triggers a sample for the broker's metrics history. Each sample is taken on a virtual thread. Owned by:
 * the metadata loop.
 *
 * <p>The history holds at most 3,000 series of an hour each.
 */
final class MetricsHistorySampler {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsHistorySampler.class);

    private final LongConsumer sample;
    private long lastStep;
    private CompletableFuture<Void> lastSample = CompletableFuture.completedFuture(null);

    /** {@code sample} gets the time, and may block. */
    MetricsHistorySampler(LongConsumer sample) {
        this.sample = sample;
    }

    /**
     * Starts a sample if a new step has begun and the previous sample, which may wait for slow leaders, is done. Call
     * it about once a second.
     */
    void tick(long wallMs) {
        long step = wallMs / MetricsTimeSeries.STEP_MS;
        if (step != lastStep && lastSample.isDone()) {
            lastStep = step;
            lastSample = CompletableFuture.runAsync(
                            () -> sample.accept(wallMs), Thread.ofVirtual().name("history")::start)
                    .exceptionally(failed -> {
                        // A gap in a chart is no reason to end the broker, which may be stopping anyway.
                        LOG.warn("the history lacks a sample: {}", failed.toString());
                        return null;
                    });
        }
    }
}
