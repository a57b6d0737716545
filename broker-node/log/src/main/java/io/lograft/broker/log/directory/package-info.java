/**
 * One log directory as a whole: whose it is, how its last process stopped, and which logs it holds. The entry is {@link
 * io.lograft.broker.log.directory.LogDirectory}, which the directory's storage thread uses. Its {@code LogInventory}
 * lists the logs by topic id, and {@code InventoryComparison} decides at a start which of them are missing.
 *
 * <p>The directory hands out its parts. {@code LogOpener} opens logs, {@code LogFolders} creates, renames and deletes them,
 * and {@code DirectoryCheckpoints} stores their checkpoints. {@code LogRepairs}, {@code MovedLogCopies}, {@code SetAsideLogs} and
 * {@code ArrivedLogs} deal with the logs that are not in their usual state.
 *
 * <p>This package uses {@code broker.log} and {@code log.recovery} for single logs, and neither of them uses it. The
 * files are described in {@code docs/internals/format/inventory.md}.
 */
package io.lograft.broker.log.directory;
