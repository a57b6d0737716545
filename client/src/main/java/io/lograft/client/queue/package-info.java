/**
 * Queues: each record is acknowledged by itself, retried with pauses, and ends in a dead-letter topic if it keeps
 * failing. {@link io.lograft.client.queue.QueueConsumer} is a worker, and {@link io.lograft.client.queue.Queues} has an
 * operator's calls. {@code Lograft} and {@code Admin} hand them out, and this package calls neither.
 */
package io.lograft.client.queue;
