/**
 * The way to remote storage. {@link io.lograft.broker.remote.store.ObjectStore} is the port that each kind of store
 * implements, and {@link io.lograft.broker.remote.store.StoreCalls} is how the broker's loops use one without waiting.
 *
 * <p>Threading: all classes are safe for use by several threads.
 *
 * <p>Knows nothing of what the objects hold.
 */
package io.lograft.broker.remote.store;
