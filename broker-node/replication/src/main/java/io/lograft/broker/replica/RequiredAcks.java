package io.lograft.broker.replica;

/** The producer's {@code acks} setting, which determines when a batch is acknowledged. */
public enum RequiredAcks {
    /** Once it is committed. */
    ALL,
    /** Once it is in the leader's log. Only the broker's own writes use it. */
    LEADER,
    /** A producer's acks=1. It is like {@link #LEADER}, but a leader that commits alone briefly waits for that commit. */
    LEADER_READABLE,
    /** Once it is in the leader's log, but the shell responds only if the batch is refused. */
    NONE
}
