/**
 * How the broker's gRPC servers and channels are made ({@link io.lograft.broker.transport.GrpcTransport}), how a call is
 * answered ({@link io.lograft.broker.transport.Responder}), how other brokers are asked ({@link
 * io.lograft.broker.transport.PeerCalls}, {@link io.lograft.broker.transport.RoutedCall}), and the relay that lets a
 * client reach every broker through any one of them. Knows gRPC and addresses, nothing of logs or topics.
 */
package io.lograft.broker.transport;
