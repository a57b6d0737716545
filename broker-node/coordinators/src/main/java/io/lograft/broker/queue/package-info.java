/**
 * The value types of queues: acquire requests, leases, settlements, dead letters and reports. A queue is a share group:
 * its records stay in their topics, and the leader of each partition leases them to workers.
 *
 * <p>Package {@code queue.partition} decides, {@code queue.runtime} runs it, and {@code queue.store} keeps its state.
 *
 * <p>Pure: no thread, clock or I/O. May use only the model and the record format.
 */
package io.lograft.broker.queue;
