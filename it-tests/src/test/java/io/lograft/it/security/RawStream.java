package io.lograft.it.security;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.wire.CallHeaders;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A gRPC stream whose headers, responses and end a test can wait for. It ends with its channel. */
final class RawStream<Q, R> extends ClientCall.Listener<R> {
    private final ClientCall<Q, R> call;
    private final CompletableFuture<Metadata> headers = new CompletableFuture<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    private final List<R> responses = new CopyOnWriteArrayList<>();

    RawStream(Channel channel, MethodDescriptor<Q, R> method) {
        call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(this, new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    RawStream<Q, R> send(Q request) {
        call.sendMessage(request);
        return this;
    }

    RawStream<Q, R> sendLast(Q request) {
        call.sendMessage(request);
        call.halfClose();
        return this;
    }

    String ticket() {
        return await(headers).get(CallHeaders.RENEWAL_TICKET);
    }

    R awaitResponse(Predicate<R> isWanted) {
        Eventually.holds(
                Operator.WAIT,
                "the response has come",
                () -> end.isDone() || responses.stream().anyMatch(isWanted));
        return responses.stream().filter(isWanted).findFirst().orElseThrow(() -> new AssertionError(end.join()));
    }

    Status awaitEnd() {
        return await(end);
    }

    boolean isOpen() {
        return !end.isDone();
    }

    private static <T> T await(CompletableFuture<T> event) {
        return event.orTimeout(Operator.WAIT.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Override
    public void onHeaders(Metadata received) {
        headers.complete(received);
    }

    @Override
    public void onMessage(R response) {
        responses.add(response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        headers.completeExceptionally(status.asRuntimeException());
        end.complete(status);
    }
}
