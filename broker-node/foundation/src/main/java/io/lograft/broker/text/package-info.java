/**
 * Keeps the names and messages that users choose from steering a terminal or forging a line of a log.
 */
package io.lograft.broker.text;
