/**
 * The formats of remote storage: object keys ({@link io.lograft.broker.remote.format.RemoteObjectKeys}), the objects
 * that hold record batches ({@link io.lograft.broker.remote.format.RemoteObjectBuilder},
 * {@link io.lograft.broker.remote.format.RemoteObjectIndex}), and each partition's list of them
 * ({@link io.lograft.broker.remote.format.RemoteManifest}). {@code docs/internals/format/remote.md} has the layouts.
 *
 * <p>Threading: everything except a builder is immutable.
 *
 * <p>Pure: it works on bytes in memory.
 */
package io.lograft.broker.remote.format;
