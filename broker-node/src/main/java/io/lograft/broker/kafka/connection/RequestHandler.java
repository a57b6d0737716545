package io.lograft.broker.kafka.connection;

/** Serves one kind of request. Safe for use by several threads. */
@FunctionalInterface
public interface RequestHandler {

    /**
     * Has the call answered, now or later. Runs on the connection's network loop and must not block. Throws
     * IllegalArgumentException for a request that makes no sense; the connection ends then.
     */
    void handle(Call call);
}
