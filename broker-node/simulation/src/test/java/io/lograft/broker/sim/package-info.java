/**
 * Runs whole clusters in one thread under virtual time, from one seed. The brokers are the product's own
 * {@code BrokerReplicationStack} and controller. This package has their world (disks, network, Raft, clients, faults),
 * the checks ({@code SimChecker}, fed by {@code ReplicaWatch} and {@code ProcessWatch}), and deliberate mistakes
 * ({@code Mutation}).
 *
 * <p>Transactions, queues and remote storage each have a package with their workload and their checks.
 */
package io.lograft.broker.sim;
