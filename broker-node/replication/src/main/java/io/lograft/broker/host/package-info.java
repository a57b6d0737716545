/**
 * The log directories of a broker and the replicas in them. {@link io.lograft.broker.host.HostedReplicas} runs the life
 * of each replica on the metadata loop; a {@link io.lograft.broker.host.ReplicaHost} executes its effects on the
 * storage thread of one directory. {@link io.lograft.broker.host.DirectoryReporter} tells the controller of failed and
 * full directories, and {@link io.lograft.broker.host.DirectoryMoves} moves replicas between directories.
 */
package io.lograft.broker.host;
