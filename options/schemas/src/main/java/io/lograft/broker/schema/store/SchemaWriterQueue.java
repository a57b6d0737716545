package io.lograft.broker.schema.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Gives brokers first-come, first-served turns at appending to {@code __schemas}, the schema registry's log. A write
 * succeeds only if its broker has seen all earlier ones. Without turns, the partition leader's writes would always win,
 * because the leader learns of each commit first. Thread-safe.
 */
final class SchemaWriterQueue {
    /** A writer that has died holds up the others this long. One that is only slow has to decide again. */
    private static final long TURN_MS_MAX = 500;

    private CompletableFuture<Void> lastEnd = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Void> presentEnd = lastEnd;

    /** Completes when the caller's turn begins. */
    synchronized CompletableFuture<Void> next() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        CompletableFuture<Void> begin =
                lastEnd.thenRun(() -> presentEnd = end.completeOnTimeout(null, TURN_MS_MAX, TimeUnit.MILLISECONDS));
        lastEnd = end;
        return begin;
    }

    void endCurrentTurn() {
        presentEnd.complete(null);
    }
}
