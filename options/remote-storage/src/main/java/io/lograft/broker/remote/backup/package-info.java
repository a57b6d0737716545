/**
 * Backs up the metadata and the schemas, and takes restore points, while the cluster runs. {@link
 * io.lograft.broker.remote.backup.ClusterBackupRuntime} is the entry.
 *
 * <p>Threading: all state belongs to one loop. Backups are encoded, and the store is called, on other threads.
 *
 * <p>Reaches threads, clocks, the store and the coordinators only through its arguments.
 */
package io.lograft.broker.remote.backup;
