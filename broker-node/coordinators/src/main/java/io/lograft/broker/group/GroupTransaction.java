package io.lograft.broker.group;

/**
 * A transaction, as a group knows it.
 *
 * @param producerEpoch for people and for the question to the transaction's coordinator. Groups do not compare it,
 *     because a marker may carry the next epoch
 * @param number given by the transaction's coordinator; it rises with each transaction of a producer id
 */
public record GroupTransaction(long producerId, int producerEpoch, int number) {}
