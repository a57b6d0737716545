package io.lograft.broker.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.wire.GrpcErrors;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Calls to other brokers. Each is made once, and its future fails with the status of the call. {@link RoutedCall} is for
 * a question that must not wait for a broker that has stopped leading. For all threads.
 */
public interface PeerCalls {
    /** The usual time for an answer out of memory. */
    long ANSWER_MS_MAX = 2_000;

    /** Empty where the metadata know no such broker. */
    Optional<? extends Channel> channelTo(BrokerId broker);

    /** Asks as a part of the call that this thread serves, if any: for its caller, and no longer than it lasts. */
    default <Q, R> CompletableFuture<R> ask(BrokerId broker, MethodDescriptor<Q, R> method, Q request) {
        return ask(broker, method, request, ANSWER_MS_MAX);
    }

    /** The same for an answer that takes longer. */
    default <Q, R> CompletableFuture<R> ask(BrokerId broker, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        Optional<? extends Channel> channel = channelTo(broker);
        if (channel.isEmpty()) {
            return CompletableFuture.failedFuture(unknown(broker.value()));
        }
        CompletableFuture<R> answer = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(channel.get().newCall(method, options), request, new StreamObserver<R>() {
            @Override
            public void onNext(R value) {
                answer.complete(value);
            }

            @Override
            public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                if (!answer.isDone()) {
                    onError(GrpcErrors.exception(ErrorCode.UNAVAILABLE, "broker " + broker + " did not answer"));
                }
            }
        });
        return answer;
    }

    /** Asks with this broker's own rights. The call outlives a client's call on whose thread it may begin. */
    default <Q, R> CompletableFuture<R> askAsBroker(
            Destination destination, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        Context served = Context.ROOT.attach();
        try {
            return switch (destination) {
                case Destination.Missing(Failure failure) ->
                    CompletableFuture.failedFuture(GrpcErrors.exception(failure));
                case Destination.Found(BrokerId broker) ->
                    channelTo(broker).isPresent()
                            ? ask(broker, method, request, timeoutMs)
                            : CompletableFuture.failedFuture(GrpcErrors.exception(
                                    ErrorCode.UNAVAILABLE, "broker " + broker + " is not known here"));
            };
        } finally {
            Context.ROOT.detach(served);
        }
    }

    /** The refusal of a request that names no broker. */
    static StatusRuntimeException unknown(int brokerId) {
        return GrpcErrors.exception(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + brokerId);
    }
}
