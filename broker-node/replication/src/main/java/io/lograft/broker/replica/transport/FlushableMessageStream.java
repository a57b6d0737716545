package io.lograft.broker.replica.transport;

/**
 * A broker's stream to another broker or to a producer, which buffers outgoing messages and sends them together when it
 * is flushed. Thread-safe.
 */
public interface FlushableMessageStream {

    /** Sends the buffered messages, if any. */
    void flush();
}
