/**
 * Stores the state of queues in {@code __share_group_state}, and fences writes from former partition leaders. The
 * state's headers and pages are stored as bytes, which the partition leaders interpret.
 *
 * <p>The entry class is {@code QueueStateShard}, which the coordinators' runtime drives on one loop. It has no thread,
 * clock or I/O of its own, and works on the messages of {@code queue_peer.proto} and {@code queue_log.proto}.
 */
package io.lograft.broker.queue.store;
