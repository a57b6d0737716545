/**
 * Parsing and escaping of user-supplied text, for both the broker and the CLI. {@code TerminalEscaper} keeps names and
 * messages from controlling a terminal or forging a log line. {@code JaasEntry} parses the JAAS entries of a Kafka
 * broker, and {@code SettingValueChecks} finds quotes and comments in values. {@code JsonText} and
 * {@code JsonTrees} read and write JSON with Jackson.
 */
package io.lograft.broker.text;
