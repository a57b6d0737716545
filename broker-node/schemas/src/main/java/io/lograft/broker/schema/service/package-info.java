/**
 * What the registry's two fronts share: each request with its rights, its audit line and its freshness.
 *
 * <p>{@link io.lograft.broker.schema.service.RegistryReads} and {@link
 * io.lograft.broker.schema.service.RegistryChanges} block, and throw {@code RegistryException} or, for a missing right,
 * {@code RefusedException}. They know no protocol.
 */
package io.lograft.broker.schema.service;
