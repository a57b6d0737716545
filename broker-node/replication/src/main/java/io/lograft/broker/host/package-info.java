/**
 * A broker's log directories and the replicas in them. {@link io.lograft.broker.host.HostedReplicas} turns the
 * metadata into events for each replica's lifecycle, on the metadata loop.
 * {@link io.lograft.broker.host.ReplicaLifecycleExecutor} executes the effects with the
 * {@link io.lograft.broker.host.DirectoryReplicaHost} of each directory, which works on its storage thread.
 * {@link io.lograft.broker.host.LogDirectoryStatusReporter} reports failed and full directories to the controller.
 * {@link io.lograft.broker.host.DirectoryMoveScheduler} moves replicas between directories.
 */
package io.lograft.broker.host;
