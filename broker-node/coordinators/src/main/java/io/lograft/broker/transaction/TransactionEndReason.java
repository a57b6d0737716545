package io.lograft.broker.transaction;

/** How a transaction ended at its coordinator. Every value except {@code COMMIT} is an abort. */
public enum TransactionEndReason {
    /** Its producer committed it. */
    COMMIT,
    /** Its producer aborted it. */
    ABORT,
    /** It was open for longer than its timeout. */
    TIMEOUT,
    /** An operator aborted it. */
    OPERATOR,
    /** Its epoch was replaced, usually because another producer started with the same id. */
    FENCED,
    /** One of its topics was deleted, and has been or may be restored without its records. */
    DELETION
}
