/**
 * The schema registry's state and logic: which schema has which id, and what a request changes.
 *
 * <p>Start at {@link io.lograft.broker.schema.registry.RegistryImage}, the state built from the records of
 * {@code __schemas}. {@code Registration}, {@code SchemaDeletion}, {@code ConfigChange} and {@code RegistryMerge} each
 * turn a request and an image into a {@code RegistryDecision}, or throw a {@code RegistryException}.
 * {@code SchemaSearch} serves reads.
 *
 * <p>The package is pure. It does not deal with authorization, protocols or the log.
 */
package io.lograft.broker.schema.registry;
