/**
 * The commands {@code table run} and {@code table status}.
 *
 * <p>The worker itself is in the module {@code worker}, so that its libraries stay off the class path of brokers and of
 * other commands. It comes in through {@link io.lograft.cli.table.IcebergJobRunner}. The status needs only the cluster,
 * because workers leave a {@link io.lograft.cli.table.IcebergTableStatus} with their group's offsets.
 */
package io.lograft.cli.table;
