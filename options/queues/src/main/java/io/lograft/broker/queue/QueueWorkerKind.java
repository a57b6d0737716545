package io.lograft.broker.queue;

/**
 * Whether a member of a queue is a Kafka share consumer or a native Lograft client. The two kinds fetch and acknowledge
 * records differently.
 */
public enum QueueWorkerKind {
    /** Gets one record of a key at a time. Its settlements for a partition count all or not at all. */
    KAFKA,
    /**
     * Gets several records of a key at once, and must run them in order. If one fails, it returns the later ones as
     * {@link QueueSettlement.Kind#UNTRIED}. Each of its settlements counts by itself.
     */
    NATIVE
}
