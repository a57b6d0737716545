/**
 * Kafka's tools for share groups: {@code kafka-share-groups.sh} and {@code kafka-console-share-consumer.sh}.
 */
package io.lograft.cli.kafka.share;
