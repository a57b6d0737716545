/**
 * The main class of Kafka's command-line tools, which may run the commands of any option.
 */
package io.lograft.cli.kafka;
