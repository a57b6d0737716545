/**
 * Wires remote storage: {@link io.lograft.broker.app.remote.ObjectStoreFactory} opens the store that the configuration
 * names.
 *
 * <p>Threading: used by the thread that starts or stops the broker.
 *
 * <p>Of the other wiring it may use only the configuration and the member.
 */
package io.lograft.broker.app.remote;
