/**
 * Queues over gRPC: {@link io.lograft.broker.api.queue.QueueServiceApi} translates between the messages and the services
 * that Kafka's front uses too. A worker's stream is a {@code LeaseSession}, on a fetch loop. Rights are checked before, by
 * the gate.
 */
package io.lograft.broker.api.queue;
