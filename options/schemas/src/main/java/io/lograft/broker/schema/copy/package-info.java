/**
 * Copies another schema registry into the built-in one, preserving its ids.
 *
 * <p>{@link io.lograft.broker.schema.copy.ExternalSchemaRegistryReader} reads it through Confluent's REST API, for
 * {@code schema import} and for mirrors. {@link io.lograft.broker.schema.copy.SchemaRegistryMirror} decides when a
 * mirror must copy. Both block. {@link io.lograft.broker.schema.copy.OfflineSchemaLogReader} instead reads a Lograft
 * registry from its log.
 */
package io.lograft.broker.schema.copy;
