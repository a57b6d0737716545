/**
 * Connects remote storage, backups and restores to a broker. {@link
 * io.lograft.broker.app.remote.wiring.RemoteStorageWiring} is the entry, and {@link
 * io.lograft.broker.app.remote.wiring.ObjectStoreFactory} opens the store that the configuration names.
 *
 * <p>Threading: used by the thread that starts or stops the broker.
 */
package io.lograft.broker.app.remote.wiring;
