package io.lograft.broker.group;

/**
 * Identifies the transaction in which a group's offsets are committed.
 *
 * @param producerEpoch only for display and for queries to the transaction coordinator. Groups do not compare it,
 *     because a marker may carry the next epoch
 * @param number assigned by the transaction coordinator; it rises with each transaction of a producer id
 */
public record OffsetCommitTransactionId(long producerId, int producerEpoch, int number) {}
