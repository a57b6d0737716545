/**
 * The logic of the group coordinator: membership, partition assignment and committed offsets. The entry class is
 * {@link io.lograft.broker.group.GroupShard}, which holds all groups of one partition of {@code __consumer_offsets}.
 *
 * <p>Everything here is pure: requests and the time go in, records and replies come out. State changes only through
 * {@link io.lograft.broker.group.GroupRecord}s, which are replayed when they are created, and again when another broker
 * takes the partition over. Owned by: the shard's loop.
 */
package io.lograft.broker.group;
