package io.lograft.model;

/**
 * A consumer's isolation level, like Kafka's {@code isolation.level}. Without transactions, both levels return the same
 * records.
 */
public enum Isolation {
    /** Reading stops at the oldest open transaction, and the records of aborted ones are skipped. */
    COMMITTED,
    /** All replicated records, including those of open and aborted transactions. */
    UNCOMMITTED
}
