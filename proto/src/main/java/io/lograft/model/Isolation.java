package io.lograft.model;

/** Which records of transactions a reader sees. Without transactions, both levels show the same. */
public enum Isolation {
    /** Reading stops at the oldest open transaction, and the records of aborted ones are skipped. */
    COMMITTED,
    /** All replicated records, including those of open and aborted transactions. */
    UNCOMMITTED
}
