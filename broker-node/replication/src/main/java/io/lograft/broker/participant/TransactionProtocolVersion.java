package io.lograft.broker.participant;

/** The transaction protocol that a request uses: the classic one, or version 2 (KIP-890). A producer may mix them. */
public enum TransactionProtocolVersion {
    /**
     * The producer adds each partition and group before writing to it. Its epoch and sequences continue across
     * transactions.
     */
    CLASSIC,
    /** Writing adds the partition or group. Each transaction has its own epoch, and its sequences start at 0. */
    V2
}
