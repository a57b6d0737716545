/**
 * The producer's pure logic: batching records, sending batches, and retrying them.
 * {@link io.lograft.client.core.produce.PartitionSender} guarantees order, no duplicates and no loss. {@code
 * ProducerBatchState} lists the states of a batch, and {@code SendPolicy} has the rules of each kind of producer.
 *
 * <p>Each object belongs to one thread at a time. May use {@code client.core}, the model and the record format.
 */
package io.lograft.client.core.produce;
