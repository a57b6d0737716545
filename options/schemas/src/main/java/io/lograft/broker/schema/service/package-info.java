/**
 * The schema registry operations that its REST and gRPC APIs share, including authorization, auditing and read
 * consistency.
 *
 * <p>{@link io.lograft.broker.schema.service.SchemaRegistryReadService} and
 * {@link io.lograft.broker.schema.service.SchemaRegistryWriteService} block. They throw
 * {@code SchemaRegistryException}, or {@code RequestFailedException} for a missing permission. They are independent of
 * the protocol.
 */
package io.lograft.broker.schema.service;
