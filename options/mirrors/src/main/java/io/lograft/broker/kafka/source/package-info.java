/**
 * The Kafka protocol client with which a mirror reads its source cluster.
 * {@link io.lograft.broker.kafka.source.KafkaMirrorSourceClient} is the entry class. Each instance belongs to one
 * thread.
 *
 * <p>It uses the {@code NetworkClient} of Kafka's library, which provides TLS and SASL. The library's consumer is
 * unsuitable because it hides batches, and its admin client because it does not limit response sizes.
 */
package io.lograft.broker.kafka.source;
