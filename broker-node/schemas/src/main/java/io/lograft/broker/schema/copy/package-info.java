/**
 * Copies another schema registry into this one, with its ids.
 *
 * <p>{@link io.lograft.broker.schema.copy.ForeignRegistry} reads it through Confluent's REST API, for {@code schema
 * import} and for mirrors. {@link io.lograft.broker.schema.copy.MirroredRegistry} decides when a mirror has to. Both block.
 * {@link io.lograft.broker.schema.copy.StoredRegistry} reads a Lograft's registry from its log instead.
 */
package io.lograft.broker.schema.copy;
