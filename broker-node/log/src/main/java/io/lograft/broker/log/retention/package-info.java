/**
 * Decides which segments retention deletes: {@link io.lograft.broker.log.retention.RetentionPolicy}. Pure: no files,
 * clocks or threads; the time is an argument. The policy uses only {@code log.config}. Only a partition's leader calls
 * it, on the partition's loop.
 */
package io.lograft.broker.log.retention;
