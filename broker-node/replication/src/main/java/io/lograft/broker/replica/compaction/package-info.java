/**
 * Runs log compaction for this broker's replicas. {@link io.lograft.broker.replica.compaction.Compactor} schedules and
 * runs it on a separate thread, and {@code log.compact} decides which logs are due and which records stay. Uses
 * {@code concurrent}, {@code log}, {@code log.compact}, {@code log.io}, {@code metrics}, {@code model} and
 * {@code replica.runtime}.
 */
package io.lograft.broker.replica.compaction;
