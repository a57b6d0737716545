/**
 * The gRPC API of queues (share groups). {@link io.lograft.broker.api.queue.QueueServiceApi} translates its messages
 * for the services that the Kafka protocol uses too. A worker's stream is a {@code QueueWorkerStreamHandler}, and runs
 * on a fetch loop. ACLs are checked earlier, by the interceptor.
 */
package io.lograft.broker.api.queue;
