package io.lograft.broker.kafka.connection;

import java.util.concurrent.CompletableFuture;

/** Serves one kind of request. Safe for use by several threads. */
@FunctionalInterface
public interface RequestHandler {

    /**
     * Has the call answered, now or later. Runs on the connection's network loop and must not block. Throws
     * IllegalArgumentException for a request that makes no sense; the connection ends then.
     */
    void handle(Call call);

    /** Completes when the call may begin. The later calls of its connection wait behind it. Network loop, once. */
    default CompletableFuture<Void> prepare(Call call) {
        return CompletableFuture.completedFuture(null);
    }
}
