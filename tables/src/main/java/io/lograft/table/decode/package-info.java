/**
 * Decodes the values of records into typed fields, by the schemas of a registry.
 *
 * <p>{@link io.lograft.table.decode.ValueDecoding} is the entry. It compiles each schema once, into a shape and a reader
 * for it. The registry's own packages parse the schemas and bound what a payload may cost. Owned by: a table's thread.
 */
package io.lograft.table.decode;
