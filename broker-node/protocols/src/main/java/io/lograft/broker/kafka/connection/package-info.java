/**
 * The broker's side of a Kafka client connection: framing, authentication, quotas, the fetch session and request
 * ordering. Handlers see a {@link io.lograft.broker.kafka.connection.KafkaRequestContext}, and the connection depends
 * on no specific handler.
 */
package io.lograft.broker.kafka.connection;
