package io.lograft.client.transport;

import io.grpc.MethodDescriptor;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Describes an SDK call about several partitions, which is sent as one gRPC request to each of their leaders.
 * {@code request} and {@code replies} run on the client loop.
 *
 * @param request builds one leader's request for the given partitions, all of which exist in the given cluster metadata
 * @param replies splits a response into one reply for each partition, in request order. A reply may have both a result
 *     and a failure
 * @param batcher sends the first attempt. A retry goes alone, so that a slow query of another call cannot fail it too
 */
public record PartitionLeaderRpc<Q, R, A>(
        MethodDescriptor<Q, R> method,
        BiFunction<ClientMetadataSnapshot, List<TopicPartition>, Q> request,
        Function<R, List<ClientRpcSender.Reply<A>>> replies,
        Optional<Batcher<Q, R>> batcher) {
    /** Sends a request together with those that other calls have for the same leader. */
    public interface Batcher<Q, R> {
        /** Gives {@code done} the response to this request alone. */
        void send(int leader, Q request, long timeoutMs, Consumer<ClientRpcSender.Reply<R>> done);
    }

    /** Describes a call that shares no request with others. */
    public PartitionLeaderRpc(
            MethodDescriptor<Q, R> method,
            BiFunction<ClientMetadataSnapshot, List<TopicPartition>, Q> request,
            Function<R, List<ClientRpcSender.Reply<A>>> replies) {
        this(method, request, replies, Optional.empty());
    }
}
