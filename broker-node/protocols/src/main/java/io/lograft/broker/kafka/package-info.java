/**
 * The Kafka wire protocol. Requests arrive at {@link io.lograft.broker.kafka.KafkaListener}, and
 * {@link io.lograft.broker.kafka.KafkaRequestDispatcher} dispatches each to its handler. The handlers are in the
 * subpackages, by subject. They translate a request for the package {@code service}, and its result into a response.
 * They make no decisions.
 *
 * <p>Only these packages use Kafka's classes, mostly the generated messages. Unless stated otherwise, everything runs
 * on network threads and never blocks.
 */
package io.lograft.broker.kafka;
