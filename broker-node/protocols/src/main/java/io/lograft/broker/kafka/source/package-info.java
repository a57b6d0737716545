/**
 * The client side of Kafka's protocol, by which a mirror reads its source. {@link
 * io.lograft.broker.kafka.source.KafkaSourceCluster} is the entry; each instance is for one thread.
 *
 * <p>It uses the {@code NetworkClient} of Kafka's library, which brings TLS and SASL. The library's consumer hides
 * batches, and its admin client reads answers of any size.
 */
package io.lograft.broker.kafka.source;
