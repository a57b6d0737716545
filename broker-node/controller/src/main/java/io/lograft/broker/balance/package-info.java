/**
 * Decides which replicas move, so that a cluster heals and balances itself.
 *
 * <p>{@link io.lograft.broker.balance.ClusterBalancer} is the core that runs on the controller. In each round it gives
 * {@link io.lograft.broker.balance.BalancePlanner} the metadata, the brokers' reports and the time. The planner builds
 * a {@code PlannedClusterLayout} of the cluster as it will be after the running moves. These steps then change it, in
 * order:
 *
 * <ol>
 *   <li>{@code ReplicaReplacementPlanner} replaces the replicas of dead and retiring brokers, and redirects stuck
 *       moves.
 *   <li>{@code FullDiskMovePlanner} moves replicas off disks that are nearly full.
 *   <li>{@code RackSpreadPlanner} separates replicas that share a rack.
 *   <li>{@code LoadRebalancePlanner} fills new brokers and evens out load.
 * </ol>
 *
 * <p>No plan is stored. Each round starts from the current state, so a new controller needs nothing from the last one.
 * A partition that should move but cannot gets a {@link io.lograft.broker.balance.MoveBlockedReason}.
 *
 * <p>Everything here is pure. The shell is in {@code balance.runtime}.
 */
package io.lograft.broker.balance;
