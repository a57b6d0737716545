/**
 * The schema registry's state and logic: which schema has which id, and what a request changes.
 *
 * <p>Start at {@link io.lograft.broker.schema.registry.SchemaRegistryImage}, the state built from the records of
 * {@code __schemas}. {@code SchemaRegistrationRequest}, {@code SchemaDeletionRequest}, {@code SubjectConfigChange} and
 * {@code SchemaRegistryMerge} each turn a request and an image into a {@code SchemaRegistryWriteResult}, or throw a
 * {@code SchemaRegistryException}. {@code SchemaSearch} serves reads.
 *
 * <p>The package is pure. It does not deal with authorization, protocols or the log.
 */
package io.lograft.broker.schema.registry;
