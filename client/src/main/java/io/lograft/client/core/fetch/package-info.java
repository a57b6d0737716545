/**
 * The consumer's pure fetch logic: which broker a partition is read from, and how much data may be in flight.
 * {@link io.lograft.client.core.fetch.PartitionFetcher} guarantees that every committed record is fetched once, in
 * order.
 *
 * <p>Each object belongs to one thread at a time. May use {@code client.core}, the model and the record format.
 */
package io.lograft.client.core.fetch;
