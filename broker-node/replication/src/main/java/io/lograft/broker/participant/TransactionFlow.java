package io.lograft.broker.participant;

/** The two ways in which a producer runs a transaction. Each request has its own; they may be mixed. */
public enum TransactionFlow {
    /** The producer adds each partition and group before it writes there. Its epoch and sequences go on. */
    CLASSIC,
    /** Writing adds the partition or group. Each transaction has its own epoch, and its sequences start at 0. */
    V2
}
