/**
 * Serves the records that only remote storage has. {@link io.lograft.broker.remote.read.RemoteLogReader} is the source
 * of every reader's batches, and {@link io.lograft.broker.remote.read.RemoteTimestampSearch} finds records by time.
 *
 * <p>Threading: safe for use by several threads. No call waits for the store.
 *
 * <p>Reaches the store and the time only through its arguments, so that the simulator can run it.
 */
package io.lograft.broker.remote.read;
