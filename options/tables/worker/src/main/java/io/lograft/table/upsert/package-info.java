/**
 * The rules of {@code table run --upsert}, by which each key has the row of its newest record. The package is pure.
 *
 * <p>{@link io.lograft.table.upsert.RowKey} says which records have the same key, and
 * {@link io.lograft.table.upsert.DebeziumEnvelope} what a change in a database means.
 * {@link io.lograft.table.upsert.NewestChanges} decides which stored rows a round deletes, and which rows it writes.
 * {@link io.lograft.table.upsert.WholeRowChecker} refuses changes that may lack a value, and
 * {@link io.lograft.table.upsert.DatabaseCopyTracker} finds the signs that rows differ from their source.
 */
package io.lograft.table.upsert;
