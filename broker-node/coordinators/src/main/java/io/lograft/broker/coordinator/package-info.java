/**
 * Runs coordinators, whose state is stored in an {@link io.lograft.model.InternalTopic}.
 * {@link io.lograft.broker.coordinator.CoordinatorRuntime} has one
 * {@link io.lograft.broker.coordinator.CoordinatorShard} for each partition of that topic on this broker. At the leader
 * a shard loads its partition, lets its {@link io.lograft.broker.coordinator.CoordinatorCore} decide, appends the
 * resulting records to the partition, and answers once they are committed.
 * {@link io.lograft.broker.coordinator.CoordinatorTopic} creates the topic and finds the coordinator of a key.
 *
 * <p>The package knows nothing of groups or transactions. Each shard belongs to one loop.
 */
package io.lograft.broker.coordinator;
