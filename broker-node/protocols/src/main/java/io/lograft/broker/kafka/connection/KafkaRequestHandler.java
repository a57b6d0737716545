package io.lograft.broker.kafka.connection;

import java.util.concurrent.CompletableFuture;

/** Handles one type of Kafka protocol request. Thread-safe. */
@FunctionalInterface
public interface KafkaRequestHandler {

    /**
     * Responds to the request, now or later. Runs on the connection's network loop and must not block. Throws
     * IllegalArgumentException for an invalid request, which closes the connection.
     */
    void handle(KafkaRequestContext call);

    /** Completes when the call may begin. The later calls of its connection wait behind it. Network loop, once. */
    default CompletableFuture<Void> prepare(KafkaRequestContext call) {
        return CompletableFuture.completedFuture(null);
    }
}
