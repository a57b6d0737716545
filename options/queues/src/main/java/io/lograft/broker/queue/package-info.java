/**
 * The value types of queues: acquire requests, leases, settlements, dead letters and reports.
 *
 * <p>A <i>queue</i> is a share group. Its records stay in their topics, and the leader of each partition leases them to
 * workers. A <i>worker</i> is a share consumer, and a <i>lease</i> is Kafka's acquisition lock. A <i>settlement</i> is
 * a worker's acknowledgement, which accepts, retries, rejects or releases records. A <i>redrive</i> offers
 * dead-lettered records to the workers again.
 *
 * <p>Package {@code queue.partition} decides, {@code queue.runtime} runs it, and {@code queue.store} keeps its state.
 *
 * <p>Pure: no thread, clock or I/O. May use only the model and the record format.
 */
package io.lograft.broker.queue;
