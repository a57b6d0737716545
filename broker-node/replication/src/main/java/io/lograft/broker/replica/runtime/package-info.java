/**
 * Runs replicas: {@link io.lograft.broker.replica.runtime.LocalReplicaRegistry} holds one
 * {@link io.lograft.broker.replica.runtime.ReplicaRuntime} for each replica of this broker. A runtime belongs to one
 * event loop; it delivers events to the pure {@code PartitionReplica}, and executes the effects on the log, the streams
 * and the requests that wait. The messages of many partitions are collected during a batch of loop tasks and sent once.
 */
package io.lograft.broker.replica.runtime;
