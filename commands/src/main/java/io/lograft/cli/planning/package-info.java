/**
 * Runs the controller's balance planner inside the CLI, on cluster descriptions from the SDK.
 * {@link io.lograft.cli.planning.ClientSideBalancePlanner} is the entry. Commands need it to check a request before they
 * submit it.
 *
 * <p>Everything here is pure. No other command uses {@code io.lograft.broker.balance} or the metadata classes.
 */
package io.lograft.cli.planning;
