/**
 * Lets a command run the controller's planner on what the SDK describes. {@link io.lograft.cli.planning.CommandPlans} is
 * the entry. A command needs that in a cluster below metadata version 6, and to check an order before it gives it.
 *
 * <p>Everything here is pure. No other command knows {@code io.lograft.broker.balance} or the classes of the metadata.
 */
package io.lograft.cli.planning;
