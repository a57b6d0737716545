/**
 * The pure logic of a queue worker in the SDK: how much credit each leader gets, which record may start, and when
 * settlements and renewals are sent. {@link io.lograft.client.core.queue.QueueWorkerCore} is the entry class. Time is
 * an argument, and the shell in {@code client.transport.queue} admits one thread at a time.
 *
 * <p>Package {@code client.queue} defines the terms queue, worker and lease.
 */
package io.lograft.client.core.queue;
