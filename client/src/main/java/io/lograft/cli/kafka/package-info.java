/**
 * Kafka's command-line tools by their names, options and output, for users and scripts that rely on them. {@link
 * io.lograft.cli.kafka.KafkaTools} runs them. The commands of {@code io.lograft.cli} do the work: a pure translation
 * names the command lines, and a shape prints their JSON as Kafka's tool would print the same. Nothing here speaks
 * Kafka's protocol.
 */
package io.lograft.cli.kafka;
