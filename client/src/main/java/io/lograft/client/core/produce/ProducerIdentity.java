package io.lograft.client.core.produce;

/**
 * The producer id and epoch under which the SDK's producer assigns sequence numbers in each partition.
 *
 * @param isTransactional true if this id and epoch belong to one transaction, so that the producer cannot switch to
 *     another id or epoch
 */
public record ProducerIdentity(long producerId, short epoch, boolean isTransactional) {}
