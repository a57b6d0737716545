package io.lograft.broker.access;

import java.util.concurrent.CompletableFuture;

/** The destination of the audit log's lines. */
@FunctionalInterface
public interface AuditSink {
    /** May return before the line is written. */
    void write(String line);

    /** Completes once all earlier lines would survive the death of this process. */
    default CompletableFuture<Void> whenWritten() {
        return CompletableFuture.completedFuture(null);
    }
}
