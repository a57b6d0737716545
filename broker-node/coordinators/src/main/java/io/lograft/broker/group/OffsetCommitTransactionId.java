package io.lograft.broker.group;

/**
 * Identifies the transaction in which a consumer group's offsets are committed.
 *
 * @param producerEpoch used only for display and for queries to the transaction coordinator. The group coordinator does
 *     not compare epochs, because the transaction's commit or abort marker may carry the next epoch
 * @param number the transaction's number, which the transaction coordinator raises with each transaction of a producer
 *     id
 */
public record OffsetCommitTransactionId(long producerId, int producerEpoch, int number) {}
