/**
 * The SDK's network layer, and the shells around {@code client.core}: gRPC connections, streams and the event loop.
 *
 * <p>One {@link io.lograft.client.transport.ClientLoop} thread per connected client does all network work, runs all
 * callbacks and owns all mutable state, with two exceptions: records are added to a
 * {@link io.lograft.client.transport.ProducerPartitionWriter} by the application's threads under its lock, and taken
 * out of a {@link io.lograft.client.transport.ConsumerRuntime}'s queue by them. Nothing here may block that thread. May
 * use the core, the generated messages, the wire mapping and gRPC.
 */
package io.lograft.client.transport;
