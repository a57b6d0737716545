/**
 * Decides which worker gets which record of a queue's partition.
 *
 * <p>The entry class is {@code QueuePartitionCore}, one for each queue and partition. It keeps what is
 * unfinished, and not a window of offsets. The other public types are its log and its stored state.
 *
 * <p>Pure: no thread, clock or I/O. The log is read through the port {@code QueuePartitionLogView}. May use only the
 * model, the record format and the values of package {@code queue}.
 */
package io.lograft.broker.queue.partition;
