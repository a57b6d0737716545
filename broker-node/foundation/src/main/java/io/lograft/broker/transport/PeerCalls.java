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
 * Makes unary gRPC calls to other brokers. A call is not retried, and its future fails with the call's status. Use
 * {@link LeaderAwarePeerCall} for a request that must not wait for a broker that has lost its leadership. Thread-safe.
 */
public interface PeerCalls {
    /** The timeout for a call that is served from memory. */
    long DEFAULT_TIMEOUT_MS = 2_000;

    /** Returns the channel to a broker, or empty if the metadata has no such broker. */
    Optional<? extends Channel> channelTo(BrokerId broker);

    /**
     * Calls a broker with the default timeout. If this thread is serving a call, the new one inherits its context and
     * ends with it.
     */
    default <Q, R> CompletableFuture<R> call(BrokerId broker, MethodDescriptor<Q, R> method, Q request) {
        return call(broker, method, request, DEFAULT_TIMEOUT_MS);
    }

    /**
     * Calls a broker with this timeout. If this thread is serving a call, the new one inherits its context and ends
     * with it.
     */
    default <Q, R> CompletableFuture<R> call(
            BrokerId broker, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        Optional<? extends Channel> channel = channelTo(broker);
        if (channel.isEmpty()) {
            return CompletableFuture.failedFuture(unknown(broker.value()));
        }
        CompletableFuture<R> response = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(channel.get().newCall(method, options), request, new StreamObserver<R>() {
            @Override
            public void onNext(R value) {
                response.complete(value);
            }

            @Override
            public void onError(Throwable failure) {
                response.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                if (!response.isDone()) {
                    onError(GrpcErrors.exception(ErrorCode.UNAVAILABLE, "broker " + broker + " did not answer"));
                }
            }
        });
        return response;
    }

    /** Calls with this broker's own permissions, independently of any client call that this thread is serving. */
    default <Q, R> CompletableFuture<R> callAsBroker(
            LeaderLookupResult destination, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        Context served = Context.ROOT.attach();
        try {
            return switch (destination) {
                case LeaderLookupResult.Missing(Failure failure) ->
                    CompletableFuture.failedFuture(GrpcErrors.exception(failure));
                case LeaderLookupResult.Found(BrokerId broker) ->
                    channelTo(broker).isPresent()
                            ? call(broker, method, request, timeoutMs)
                            : CompletableFuture.failedFuture(GrpcErrors.exception(
                                    ErrorCode.UNAVAILABLE, "broker " + broker + " is not known here"));
            };
        } finally {
            Context.ROOT.detach(served);
        }
    }

    /** Returns the error for a request that names an unknown broker. */
    static StatusRuntimeException unknown(int brokerId) {
        return GrpcErrors.exception(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + brokerId);
    }
}
