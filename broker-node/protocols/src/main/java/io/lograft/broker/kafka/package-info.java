/**
 * Kafka's protocol: requests come in at {@link io.lograft.broker.kafka.KafkaListener}, and {@link
 * io.lograft.broker.kafka.KafkaService} passes each to its handler. The handlers are in the packages below, by subject.
 * They turn a request into what {@code service} knows, and the outcome into an answer. Nothing is decided here.
 *
 * <p>Only these packages use Kafka's classes, mostly the generated messages. Everything runs on network threads unless
 * it says otherwise, and never blocks.
 */
package io.lograft.broker.kafka;
