/**
 * The SDK's API for queues, which extend Kafka's share groups. Each record is acknowledged individually, retried with
 * backoff, and written to a dead-letter topic if it keeps failing. {@link io.lograft.client.queue.QueueConsumer} is a
 * worker, and {@link io.lograft.client.queue.Queues} is the admin API. {@code Lograft} and {@code Admin} create them;
 * this package calls neither.
 *
 * <p>In Kafka's terms, a <i>queue</i> is a share group, a <i>worker</i> is a share consumer, and a <i>lease</i> is an
 * acquisition lock.
 */
package io.lograft.client.queue;
