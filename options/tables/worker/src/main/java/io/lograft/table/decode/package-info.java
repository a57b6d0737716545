/**
 * Decodes record keys and values into typed fields for Iceberg tables, using the schemas of a registry.
 *
 * <p>{@link io.lograft.table.decode.TableRecordDecoder} is the entry class. It compiles each schema once, into a type
 * and a reader. The registry's own packages parse the schemas, and limit the cost of a payload. Owned by: a table's
 * thread.
 */
package io.lograft.table.decode;
