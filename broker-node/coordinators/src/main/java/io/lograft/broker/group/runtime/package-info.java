/**
 * Runs consumer groups on the runtime of {@code io.lograft.broker.coordinator}.
 * {@link io.lograft.broker.group.runtime.GroupCoordinatorRuntime} is the entry.
 * {@link io.lograft.broker.group.runtime.GroupShardAdapter} joins the pure
 * {@link io.lograft.broker.group.GroupShard} to the codec of {@code __consumer_offsets}.
 *
 * <p>Each shard belongs to one group loop.
 */
package io.lograft.broker.group.runtime;
