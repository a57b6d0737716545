package io.lograft.broker.app;

import io.lograft.broker.monitoring.Timeline;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has a sample taken once in each step of the history, on a virtual thread. Owned by: the metadata loop. */
final class HistorySampling {
    private static final Logger LOG = LoggerFactory.getLogger(HistorySampling.class);

    private final LongConsumer sample;
    private long lastStep;
    private CompletableFuture<Void> lastSample = CompletableFuture.completedFuture(null);

    /** {@code sample} gets the time, and may block. */
    HistorySampling(LongConsumer sample) {
        this.sample = sample;
    }

    /** To be called about once a second. While a sample waits for slow leaders, no other queues up behind it. */
    void look(long wallMs) {
        long step = wallMs / Timeline.STEP_MS;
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
