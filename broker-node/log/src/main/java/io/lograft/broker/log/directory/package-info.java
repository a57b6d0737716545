/**
 * One log directory as a whole: whose it is, how its last process stopped, and which logs it holds. The entry is {@link
 * io.lograft.broker.log.directory.LogDirectory}, which the directory's storage thread uses. Its {@code LogInventory}
 * lists the logs by topic id, and {@code InventoryComparison} decides at a start which of them are missing.
 *
 * <p>This package uses {@code broker.log} and {@code log.recovery} for single logs, and neither of them uses it. The
 * files are described in {@code docs/internals/format/inventory.md}.
 */
package io.lograft.broker.log.directory;
