/**
 * One log directory as a whole: whose it is, how its last process stopped, and which logs it holds. The entry is {@link
 * io.lograft.broker.log.directory.LogDirectory}, which the directory's storage thread uses. It uses {@code broker.log}
 * and {@code log.recovery} for single logs, and neither of them uses this package.
 */
package io.lograft.broker.log.directory;
