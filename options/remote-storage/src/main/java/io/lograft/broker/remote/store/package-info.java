/**
 * The object store abstraction for remote storage. Each kind of store implements the blocking
 * {@link io.lograft.broker.remote.store.ObjectStore}, and event loops call it through
 * {@link io.lograft.broker.remote.store.AsyncObjectStore}.
 *
 * <p>Threading: all classes are safe for use by several threads.
 *
 * <p>Knows nothing of what the objects hold.
 */
package io.lograft.broker.remote.store;
