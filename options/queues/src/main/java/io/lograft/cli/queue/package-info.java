/**
 * {@code queue …}: creates queues, shows what holds their records up, and runs a program as a worker. {@link
 * io.lograft.cli.queue.QueueCommands} is the entry. Uses the public SDK only. All runs on the main thread, except for
 * the programs of {@code queue work}.
 */
package io.lograft.cli.queue;
