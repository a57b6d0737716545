/**
 * Where replicas go. {@link io.lograft.metadata.placement.Racks} has the one rule for racks, which every planner
 * applies before it looks at the load of brokers.
 *
 * <p>{@code TopicPlacement} places new partitions and their missing replicas. Voters run it again when they replay the
 * metadata log, so for the same input it must give the same result in every version. The command line runs
 * {@code ReplicaSpread} for {@code partition reassign plan}. The planner that heals and balances a cluster is the
 * controller's, in {@code io.lograft.broker.balance}.
 *
 * <p>Everything here is pure. This package uses {@code metadata.image}, {@code metadata.command} and {@code io.lograft.model}.
 */
package io.lograft.metadata.placement;
