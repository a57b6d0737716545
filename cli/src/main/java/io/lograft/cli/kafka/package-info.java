/**
 * Kafka's command-line tools by their names, options and output, for users and scripts that rely on them. {@link
 * io.lograft.cli.kafka.KafkaTools} runs them.
 *
 * <p>The commands of {@code io.lograft.cli} do most of the work: a pure translation names the command lines, and a shape
 * prints their results as Kafka's tool would print the same. Work that is defined by Kafka's admin requests, such as ACL
 * filters and the sources of settings, goes through Kafka's own client. That library also reads the key stores and the
 * JAAS line of a {@code client.properties}. No other package of this module may use it.
 */
package io.lograft.cli.kafka;
