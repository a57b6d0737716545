/**
 * Assigns replicas to brokers. {@link io.lograft.metadata.placement.RackPlacementPolicy} holds the rack-awareness rule,
 * which every planner applies before it considers broker load.
 *
 * <p>{@code TopicPlacement} places new partitions and their missing replicas. Voters run it again when they replay the
 * metadata log, so it must give the same result for the same input in every version. The CLI runs
 * {@code EvenReplicaPlanner} for {@code partition reassign plan}. The controller's planner for healing and balancing is
 * in {@code io.lograft.broker.balance}.
 *
 * <p>Everything here is pure. This package uses {@code metadata.image}, {@code metadata.command},
 * {@code metadata.setting} and {@code io.lograft.model}.
 */
package io.lograft.metadata.placement;
