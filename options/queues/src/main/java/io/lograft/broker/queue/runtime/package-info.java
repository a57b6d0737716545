/**
 * Runs the queues of the partitions that this broker leads: loads and stores their state, reads their logs, holds the
 * workers' waiting calls, and writes dead letters.
 *
 * <p>Three classes nest, each with a shorter life than the one before:
 *
 * <ul>
 *   <li>{@code QueueScheduler} runs the rounds of one queue.
 *   <li>{@code QueuePartitionLeadership} is one leader epoch of one of its partitions.
 *   <li>{@code QueuePartitionRuntime} is the shell of that partition's core, while its state is in memory.
 * </ul>
 *
 * <p>The entry class is {@code BrokerQueueService}. All partitions of one queue share a loop {@code queue-N}, so that
 * one call can take records from several of them. Threads, clocks and the network come from outside, so the simulator
 * can run this package.
 */
package io.lograft.broker.queue.runtime;
