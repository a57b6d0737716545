/**
 * The main class of a broker.
 */
package io.lograft.cli.broker;
