/**
 * Stores Iceberg tables in a directory, an S3 bucket, a container in Azure or a REST catalog.
 * Owned by: a table's thread.
 *
 * <p>{@link io.lograft.table.lake.IcebergTableCatalog} opens a {@link io.lograft.table.lake.IcebergTable}, which
 * commits rows together with their source offsets. {@link io.lograft.table.lake.IcebergTableMaintenance} merges files
 * and expires snapshots. All files pass through {@link io.lograft.table.lake.IcebergFileIo}, so that neither Iceberg
 * nor a catalog chooses credentials or deletes files on its own.
 */
package io.lograft.table.lake;
