/**
 * Iceberg tables in a directory, a bucket or a REST catalog. Owned by: a table's thread.
 *
 * <p>{@link io.lograft.table.lake.LakeCatalog} opens a {@link io.lograft.table.lake.LakeTable}, which stores rows together
 * with their position. {@link io.lograft.table.lake.TableUpkeep} merges and expires. All files pass through {@link
 * io.lograft.table.lake.LakeFiles}, so that neither Iceberg nor a catalog chooses credentials or deletes anything unasked.
 */
package io.lograft.table.lake;
