/**
 * {@code log …}: files of a broker on this machine. Package {@code io.lograft.broker.dump} reads them.
 */
package io.lograft.cli.log;
