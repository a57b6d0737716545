/**
 * Decides which replicas move, so that a cluster heals and balances itself.
 *
 * <p>{@link io.lograft.broker.balance.Balancer} is the controller's core. In each round it gives {@link
 * io.lograft.broker.balance.BalancePlanner} the metadata, the brokers' reports and the time. The planner draws a {@code
 * Layout} of the cluster as it will be once the moves under way have ended, and its steps change that layout in this
 * order:
 *
 * <ol>
 *   <li>{@code ReplicaHealing} replaces the replicas of dead and retiring brokers, and redirects stuck moves.
 *   <li>{@code DiskRelief} moves replicas off disks that are nearly full.
 *   <li>{@code RackRepair} separates replicas that share a rack.
 *   <li>{@code LoadRebalance} fills new brokers and evens out load.
 * </ol>
 *
 * <p>No plan is stored. Each round starts from the state, so a new controller needs nothing from the last one. A
 * partition that should move and does not gets a {@link io.lograft.broker.balance.MoveHoldup} that says why.
 *
 * <p>Everything here is pure. The shell is in {@code balance.runtime}.
 */
package io.lograft.broker.balance;
