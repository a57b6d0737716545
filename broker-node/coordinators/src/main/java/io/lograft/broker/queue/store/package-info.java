/**
 * Stores the state of queues in {@code __share_group_state}, and keeps former leaders from writing it. Heads and pages
 * are bytes here: only the partitions' leaders understand them.
 *
 * <p>The entry class is {@code QueueStateShard}, which the coordinators' runtime drives on one loop. It has no thread,
 * clock or I/O of its own, and works on the messages of {@code queue_peer.proto} and {@code queue_log.proto}.
 */
package io.lograft.broker.queue.store;
