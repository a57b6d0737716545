/**
 * Brings back what remote storage holds: a deleted topic ({@link io.lograft.broker.remote.restore.TopicRestore}), a
 * lost cluster ({@link io.lograft.broker.remote.restore.ClusterRestore}), and the uploads that older metadata do not
 * know ({@link io.lograft.broker.remote.restore.ManifestPointerRecovery}). {@code docs/internals/restore.md} has the
 * reasons.
 *
 * <p>Threading: its procedures are tasks, on a loop of their own or in the command line. A method that returns no future
 * may wait, so only a task may call it.
 *
 * <p>Reaches the store, the quorum and other brokers only through its arguments.
 */
package io.lograft.broker.remote.restore;
