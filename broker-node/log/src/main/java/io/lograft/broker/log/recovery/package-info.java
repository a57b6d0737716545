/**
 * Opens one partition's log from its files, after a clean stop, a crash or damage. The entry is {@link
 * io.lograft.broker.log.recovery.LogRecovery}. A recovery runs once per log, on any thread. It uses the segments and
 * files of {@code broker.log}, and knows nothing of the other logs in the log directory.
 */
package io.lograft.broker.log.recovery;
