package io.lograft.broker.replica;

/** The producer's {@code acks} setting, which determines when a batch is acknowledged. */
public enum RequiredAcks {
    /** Once it is committed. */
    ALL,
    /** Once it is in the leader's log. */
    LEADER,
    /** Like {@link #LEADER} in the core, but the shell responds only if the batch is refused. */
    NONE
}
