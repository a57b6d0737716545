/**
 * Brings back what remote storage holds: a deleted topic ({@link io.lograft.broker.remote.restore.TopicRestore}), a
 * lost cluster ({@link io.lograft.broker.remote.restore.ClusterRestore}), and the uploads that older metadata do not
 * know ({@link io.lograft.broker.remote.restore.ManifestPointerRecovery}). {@code docs/internals/restore.md} has the
 * reasons.
 *
 * <p>Threading: its work blocks, so it runs on threads of its own, or in the command line.
 *
 * <p>Reaches the store, the quorum and other brokers only through its arguments.
 */
package io.lograft.broker.remote.restore;
