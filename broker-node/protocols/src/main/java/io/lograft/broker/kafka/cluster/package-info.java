/** Handlers for the Kafka requests that describe the cluster: its API versions, brokers, topics and metadata quorum. */
package io.lograft.broker.kafka.cluster;
