/**
 * The gRPC service that shows and tests remote storage. {@link io.lograft.broker.api.remote.RemoteStorageServiceApi} is
 * the entry. It gathers the brokers' answers, and leaves the work to the package {@code remote.inspect}.
 *
 * <p>Threading: calls that wait for the store get a virtual thread each, up to a limit.
 */
package io.lograft.broker.api.remote;
