/**
 * The schema registry's state and rules: which schema has which id, and what a request changes.
 *
 * <p>Start at {@link io.lograft.broker.schema.registry.RegistryImage}, the state that the records of {@code __schemas}
 * add up to. {@code Registration}, {@code SchemaDeletion}, {@code ConfigChange} and {@code RegistryMerge} each turn a
 * request and an image into a {@code RegistryDecision}, or throw a {@code RegistryException}. {@code SchemaSearch}
 * answers reads.
 *
 * <p>The package is pure. It knows nothing of rights, protocols or the log.
 */
package io.lograft.broker.schema.registry;
