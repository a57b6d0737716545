package io.lograft.client.transport;

import io.grpc.MethodDescriptor;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Describes an SDK call about several partitions, which is sent as one gRPC request to each of their leaders.
 * {@code request} and {@code replies} run on the client loop.
 *
 * @param request builds one leader's request for the given partitions, all of which exist in the given cluster metadata
 * @param replies splits a response into one reply for each partition, in request order. A reply may have both a result
 *     and a failure
 */
public record PartitionLeaderRpc<Q, R, A>(
        MethodDescriptor<Q, R> method,
        BiFunction<ClientMetadataSnapshot, List<TopicPartition>, Q> request,
        Function<R, List<ClientRpcSender.Reply<A>>> replies) {}
