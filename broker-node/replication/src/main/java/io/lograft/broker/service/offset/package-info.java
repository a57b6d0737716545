/**
 * Looks up offsets in the logs that this broker leads. The entry point is
 * {@link io.lograft.broker.service.offset.LeaderOffsetLookup}. Disk reads run on dedicated threads. Thread-safe.
 */
package io.lograft.broker.service.offset;
