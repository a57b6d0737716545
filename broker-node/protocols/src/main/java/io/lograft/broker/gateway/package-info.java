/**
 * The simple API, which is the gRPC API for clients without an SDK. Such a client needs only generated gRPC stubs and
 * one broker's address, and can produce and consume plain records at any broker.
 *
 * <p>{@link io.lograft.broker.gateway.LogServiceApi} is the gRPC service. It reaches the leaders through the Java SDK,
 * as a client of the local broker. The gRPC callbacks validate and delegate. Blocking work runs on a bounded number of
 * virtual threads. May use the SDK, the wire mapping and {@code concurrent}. It reaches a replica without the SDK only
 * through {@code gateway.read}.
 */
package io.lograft.broker.gateway;
