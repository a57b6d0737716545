/**
 * The formats of remote storage: object keys ({@link io.lograft.broker.remote.format.RemoteKeys}), the objects that
 * hold record batches ({@link io.lograft.broker.remote.format.ObjectDraft},
 * {@link io.lograft.broker.remote.format.ObjectIndex}), and each partition's list of them
 * ({@link io.lograft.broker.remote.format.Manifest}). {@code docs/internals/format/remote.md} has the layouts.
 *
 * <p>Threading: everything except a builder is immutable.
 *
 * <p>Pure: it works on bytes in memory.
 */
package io.lograft.broker.remote.format;
