/**
 * Decides which worker gets which record of a queue. A queue is a share group: its records stay in their topics, and the
 * leader of each partition leases them to workers.
 *
 * <p>The entry class is {@code QueuePartition}, one for each queue and partition. It keeps what is unfinished, and not
 * a window of offsets. The other public types are the values that the fronts exchange with the queues' service.
 *
 * <p>Pure: no thread, clock or I/O. The log is read through the port {@code QueueLog}. May use only the model and the
 * record format.
 */
package io.lograft.broker.queue;
