/**
 * Moves a replica's files between log directories. {@link io.lograft.broker.log.move.ReplicaFileCopier} copies them
 * while the log is in use, and {@link io.lograft.broker.log.move.FutureReplicas} names the copy at each stage.
 *
 * <p>Threading: each object is used by one thread at a time.
 *
 * <p>May use only the file system interface and the model.
 */
package io.lograft.broker.log.move;
