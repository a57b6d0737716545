/**
 * Kafka's command-line tools, reimplemented with the same names, options and output.
 * {@code KafkaTools} in the module {@code cli} runs them.
 *
 * <p>Most tools translate their arguments into commands of {@code io.lograft.cli}, and print the results in Kafka's
 * format. Work that Kafka's admin requests define, such as ACL filters and config sources, goes through Kafka's own
 * client. That library also reads the key stores and the JAAS line of a {@code client.properties}. No other package of
 * this module may use it.
 */
package io.lograft.cli.kafka;
