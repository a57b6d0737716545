package io.lograft.client.transport;

import io.grpc.MethodDescriptor;
import io.lograft.client.core.ClusterView;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A question for the leaders of partitions. Both functions run on the client loop.
 *
 * @param request asks one leader about these partitions, which the view contains
 * @param replies reads a response as one reply for each partition, in the order of the request. A reply may have an
 *     answer beside its failure
 */
public record LeaderQuestion<Q, R, A>(
        MethodDescriptor<Q, R> method,
        BiFunction<ClusterView, List<TopicPartition>, Q> request,
        Function<R, List<Calls.Reply<A>>> replies) {}
