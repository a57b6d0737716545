/**
 * The commit protocol that writes each record to an Iceberg table exactly once. The package is pure.
 *
 * <p>A table stores a {@link io.lograft.table.commit.IcebergCommittedOffsets} with its rows.
 * {@link io.lograft.table.commit.TableCommitCore} decides where a round begins to read, and what it commits. A commit
 * is made only if the table still has the position that the round began with.
 */
package io.lograft.table.commit;
