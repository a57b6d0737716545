package io.lograft.broker.kafka.connection;

import java.util.concurrent.CompletableFuture;

/** Handles one type of Kafka protocol request. Thread-safe. */
@FunctionalInterface
public interface RequestHandler {

    /**
     * Responds to the request, now or later. Runs on the connection's network loop and must not block. Throws
     * IllegalArgumentException for an invalid request, which closes the connection.
     */
    void handle(Call call);

    /** Completes when the call may begin. The later calls of its connection wait behind it. Network loop, once. */
    default CompletableFuture<Void> prepare(Call call) {
        return CompletableFuture.completedFuture(null);
    }
}
