/**
 * A broker's log directories and the replicas in them. {@link io.lograft.broker.host.HostedReplicas} runs each
 * replica's lifecycle on the metadata loop, and a {@link io.lograft.broker.host.DirectoryReplicaHost} executes the
 * effects on the storage thread of one directory. {@link io.lograft.broker.host.LogDirectoryStatusReporter} reports
 * failed and full directories to the controller. {@link io.lograft.broker.host.DirectoryMoveScheduler} moves replicas
 * between directories.
 */
package io.lograft.broker.host;
