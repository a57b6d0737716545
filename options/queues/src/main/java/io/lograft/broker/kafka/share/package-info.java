/**
 * Serves Kafka's share groups (KIP-932) from queues. Heartbeats and the requests of tools go to the group's
 * coordinator, through {@link io.lograft.broker.queue.service.ShareGroupService}. Fetches and acknowledgements go to
 * the leaders of partitions, where each share session is one
 * {@link io.lograft.broker.queue.service.WorkerSession}. Nothing about a record is decided here.
 */
package io.lograft.broker.kafka.share;
