/**
 * The gRPC service for log directories. {@link io.lograft.broker.api.storage.LogDirectoryServiceApi} serves requests
 * about this broker through {@link io.lograft.broker.service.LogDirectoryAdminOperations}, and forwards the others to
 * their brokers.
 *
 * <p>Threading: called by the network threads; nothing here blocks.
 */
package io.lograft.broker.api.storage;
