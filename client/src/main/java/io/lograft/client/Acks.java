package io.lograft.client;

/**
 * Determines when a produced record counts as acknowledged, like Kafka's {@code acks}.
 *
 * <pre>{@code
 * Producer fast = cluster.producer(ProducerOptions.builder().acks(Acks.LEADER).build());
 * }</pre>
 */
public enum Acks {
    /**
     * The record is committed: all in-sync replicas have it, and they are at least {@code min.insync.replicas}. With
     * {@code flush.mode=commit} it is also on their disks. With {@code quorum}, one of three or more may not
     * have fsynced it.
     */
    ALL,
    /**
     * The record is in the leader's log. A failure may lose it. A leader that needs no other replica to commit first
     * waits up to a second for its fsync.
     */
    LEADER,
    /** The record was sent. It may be lost, and its offset is unknown. */
    NONE
}
