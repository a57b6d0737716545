/**
 * What remote storage holds: the keys ({@link io.lograft.broker.remote.format.RemoteKeys}), the objects with batches
 * ({@link io.lograft.broker.remote.format.ObjectDraft}, {@link io.lograft.broker.remote.format.ObjectIndex}) and each
 * partition's list of them ({@link io.lograft.broker.remote.format.Manifest}). {@code docs/internals/format/remote.md}
 * has the layouts.
 *
 * <p>Threading: all but a draft is immutable.
 *
 * <p>Pure: it works on bytes in memory.
 */
package io.lograft.broker.remote.format;
