/**
 * The classic group protocol (JoinGroup, SyncGroup, Heartbeat, LeaveGroup): members join, the coordinator elects one as
 * the leader, the leader assigns, and every member gets its assignment when it syncs. The entry class is
 * {@link io.lograft.broker.group.classic.ClassicGroup}.
 *
 * <p>Each request has a handler. {@link io.lograft.broker.group.classic.ClassicRebalanceCore} is the state
 * machine, and {@link io.lograft.broker.group.classic.ClassicMembers} holds the members. Only a generation that has its
 * assignment is durable. A rebalance in progress is not, and starts over at a new coordinator.
 *
 * <p>Pure: uses the parent package and the model. Owned by: the shard's loop.
 */
package io.lograft.broker.group.classic;
