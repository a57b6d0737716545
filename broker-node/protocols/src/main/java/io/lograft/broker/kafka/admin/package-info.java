/** Handlers for the Kafka requests that manage topics, partitions, configs and log directories. */
package io.lograft.broker.kafka.admin;
