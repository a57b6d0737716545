/**
 * The broker's network layer. {@link io.lograft.broker.transport.GrpcTransport} creates gRPC servers and channels,
 * {@link io.lograft.broker.transport.GrpcUnaryResponder} completes calls, and
 * {@link io.lograft.broker.transport.PeerCalls} and {@link io.lograft.broker.transport.LeaderAwarePeerCall} call other
 * brokers. A relay lets a client reach every broker through any one of them. This package knows gRPC and addresses, but
 * nothing of logs or topics.
 */
package io.lograft.broker.transport;
