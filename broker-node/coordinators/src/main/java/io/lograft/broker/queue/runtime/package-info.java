/**
 * Runs the queues of the partitions that this broker leads: loads and stores their state, reads their logs, holds the
 * workers' waiting calls, and writes dead letters.
 *
 * <p>The entry class is {@code QueueLeaders}. All partitions of one queue share a loop {@code queue-N}, so that one
 * call can take records from several of them. Threads, clocks and the network come from outside, so the simulator can
 * run this package.
 */
package io.lograft.broker.queue.runtime;
