/**
 * Queues in a simulated cluster. {@code SimQueues} is the workload, {@code SimQueueHost} runs the real queues of one
 * process, and {@code QueueChecker} checks their promises.
 */
package io.lograft.broker.sim.queue;
