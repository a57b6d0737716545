package io.lograft.broker.api.operations;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Asks other brokers, which have a short time to answer. Safe for use by several threads. */
public record PeerCalls(Function<BrokerId, Optional<? extends Channel>> channels) {
    static final long ANSWER_MS_MAX = 2_000;

    /** Fails with the status of the call. */
    public <Q, R> CompletableFuture<R> ask(BrokerId broker, MethodDescriptor<Q, R> method, Q request) {
        return ask(broker, method, request, ANSWER_MS_MAX);
    }

    /** The same for an answer that takes longer. */
    public <Q, R> CompletableFuture<R> ask(BrokerId broker, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        Optional<? extends Channel> channel = channels.apply(broker);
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
            public void onCompleted() {}
        });
        return answer;
    }

    static StatusRuntimeException unknown(int brokerId) {
        return GrpcErrors.exception(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + brokerId);
    }
}
