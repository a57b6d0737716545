/** Handlers for the Kafka requests that fetch records and look up offsets. */
package io.lograft.broker.kafka.fetch;
