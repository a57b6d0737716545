/**
 * The schema registry operations that its REST and gRPC APIs share, including authorization, auditing and read
 * consistency.
 *
 * <p>{@link io.lograft.broker.schema.service.RegistryReads} and
 * {@link io.lograft.broker.schema.service.RegistryChanges} block. They throw {@code RegistryException}, or
 * {@code RefusedException} for a missing permission. They are independent of the protocol.
 */
package io.lograft.broker.schema.service;
