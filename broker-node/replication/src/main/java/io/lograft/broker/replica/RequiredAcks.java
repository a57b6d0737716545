package io.lograft.broker.replica;

/** The producer's {@code acks} setting, which determines when a batch is acknowledged. */
public enum RequiredAcks {
    /** Once it is committed. */
    ALL,
    /** Once it is in the leader's log. A leader that commits alone first waits for that commit, while it can. */
    LEADER,
    /** Once it is in the leader's log, but the shell responds only if the batch is refused. */
    NONE
}
