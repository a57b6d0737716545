package io.lograft.broker.replica;

/**
 * Identifies one of the two replication streams between a follower's broker and a leader's broker: one for replicas
 * that are in sync or nearly so, and one for replicas that are catching up.
 */
public enum ReplicationStreamKind {
    /** For replicas in the in-sync set or close to it. */
    IN_SYNC,
    /** For replicas that catch up, so that old data never delays new. */
    CATCH_UP
}
