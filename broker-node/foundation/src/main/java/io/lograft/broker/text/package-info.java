/**
 * Users' texts that both brokers and commands handle. {@code TerminalText} keeps names and messages from steering a
 * terminal or forging a line of a log. {@code JaasEntry} reads the JAAS entries of a Kafka broker, and {@code
 * WrittenValue} the values of a properties file.
 */
package io.lograft.broker.text;
