/** Handlers for Kafka's consumer group requests: coordinator lookup, membership and committed offsets. */
package io.lograft.broker.kafka.group;
