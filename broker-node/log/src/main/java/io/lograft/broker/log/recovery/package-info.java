/**
 * Opens one partition's log from its files, after a clean stop, a crash or damage. The entry is {@link
 * io.lograft.broker.log.recovery.LogRecovery}. A recovery runs once per log, on any thread, in three phases:
 *
 * <ol>
 *   <li>{@code LogSurveyor} reads the files, and changes none.
 *   <li>{@code RecoveryPlanner} turns that survey into a list of {@code RecoveryStep}s. It is pure.
 *   <li>{@code LogRecovery} applies the steps, or only describes them.
 * </ol>
 *
 * <p>The package reads segments through {@code SegmentSurveyor}, and changes them through {@code LogLoader}. Only the
 * replay of the journal writes to them directly. It knows nothing of the other logs in the log directory.
 */
package io.lograft.broker.log.recovery;
