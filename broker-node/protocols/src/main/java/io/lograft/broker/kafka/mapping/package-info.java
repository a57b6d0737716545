/** The cluster and its errors in Kafka's terms, for all handlers. */
package io.lograft.broker.kafka.mapping;
