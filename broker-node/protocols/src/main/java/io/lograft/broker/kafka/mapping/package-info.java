/** Maps the cluster metadata and error codes to Kafka's terms, for all Kafka request handlers. */
package io.lograft.broker.kafka.mapping;
