/**
 * The simple API's calls for queues: the stream {@code Work}, {@code ReceiveOne} and {@code SettleOne}.
 *
 * <p>{@link io.lograft.broker.gateway.queue.SimpleApiQueueClient} works as an SDK client on the caller's behalf. It runs on the
 * simple API's threads, which may block.
 */
package io.lograft.broker.gateway.queue;
