/** Handlers for the Kafka requests that produce records, and that initialize or describe idempotent producers. */
package io.lograft.broker.kafka.produce;
