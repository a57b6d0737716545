/**
 * The commands that work on one broker of this machine. {@link io.lograft.cli.broker.BrokerProcess} runs
 * a broker's process. It reads its few arguments by itself, so that a broker starts without loading the other
 * commands.
 */
package io.lograft.cli.broker;
