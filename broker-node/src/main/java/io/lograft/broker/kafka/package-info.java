/**
 * Kafka's protocol: requests come in at {@link io.lograft.broker.kafka.KafkaListener}, one handler for each kind of
 * request turns them into what {@code service} and the cores of replicas and groups know, and turns the outcome into an
 * answer. Nothing is decided here.
 *
 * <p>The only package that uses Kafka's classes, and of those the generated messages alone. Everything runs on network
 * threads unless it says otherwise, and never blocks.
 */
package io.lograft.broker.kafka;
