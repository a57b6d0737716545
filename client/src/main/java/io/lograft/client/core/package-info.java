/**
 * The SDK's pure core: no gRPC, threads, sockets, locks or clock; time is an argument. This package has what producers
 * and consumers share: cached metadata ({@link io.lograft.client.core.ClientMetadataCache}), failures and retries.
 * {@code produce} decides which batch is sent to which broker, and {@code fetch} where each partition is read from.
 *
 * <p>Each object belongs to one thread at a time, which the shells in {@code client.transport} ensure. May use the
 * model and the record format only.
 */
package io.lograft.client.core;
