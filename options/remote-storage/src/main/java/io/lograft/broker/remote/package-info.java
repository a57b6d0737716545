/**
 * Decides what a partition's leader does in remote storage, which Kafka calls tiered storage.
 * {@link io.lograft.broker.remote.RemoteLogCore} takes events and returns effects, which {@code remote.runtime} carries
 * out. {@code docs/internals/tiering.md} explains the protocol.
 *
 * <p>Threading: each object belongs to the loop of its shell.
 *
 * <p>Pure: no clock, thread, store or logger.
 */
package io.lograft.broker.remote;
