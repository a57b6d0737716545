package io.lograft.broker.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One gRPC call that carries several requests to another broker, which is their partition leader or coordinator. If the
 * metadata moves that role away from the broker, the affected requests stop waiting, so a hung broker cannot delay them
 * further. Requests that get no response fail with UNAVAILABLE. Timeouts use the event loop's clock, which may be
 * simulated. Thread-safe.
 *
 * @param requests the requests, all initially routed to {@code broker}
 * @param refusal turns a failure into a request's result
 */
public record LeaderAwarePeerCall<A>(
        EventLoop loop, BrokerId broker, List<PendingRequest<A>> requests, Function<Failure, A> refusal) {
    private static final long CHECK_INTERVAL_MS = 250;

    /** Longer than a coordinator holds a request, a leader loads a queue, or either waits for a commit. */
    private static final long TIMEOUT_MS = 8_000;

    /**
     * The future result of one request. {@code route} returns the broker that can serve it according to the current
     * metadata.
     */
    public record PendingRequest<A>(Supplier<LeaderLookupResult> route, CompletableFuture<A> result) {}

    /** Makes the call. {@code responses} must complete the requests that each response covers. */
    public <Q, R> void start(PeerCalls peers, MethodDescriptor<Q, R> method, Q request, Consumer<R> responses) {
        Optional<? extends Channel> channel = peers.channelTo(broker);
        if (channel.isEmpty()) {
            failAll("its address is not known");
            return;
        }
        long untilMs = loop.clock().nowMs() + TIMEOUT_MS;
        ClientCall<Q, R> call = channel.get().newCall(method, CallOptions.DEFAULT);
        ClientCalls.asyncServerStreamingCall(call, request, new StreamObserver<R>() {
            @Override
            public void onNext(R response) {
                responses.accept(response);
            }

            @Override
            public void onError(Throwable failure) {
                failAll(String.valueOf(failure.getMessage()));
            }

            @Override
            public void onCompleted() {
                failAll("it ended the call");
            }
        });
        loop.schedule(CHECK_INTERVAL_MS, () -> tick(call, untilMs));
    }

    private void tick(ClientCall<?, ?> call, long untilMs) {
        if (isComplete()) {
            return;
        }
        LeaderLookupResult target = new LeaderLookupResult.Found(broker);
        fail(pending -> !pending.route().get().equals(target), "it leads no more");
        if (loop.clock().nowMs() >= untilMs) {
            failAll(TIMEOUT_MS + " ms have passed");
        }
        if (isComplete()) {
            call.cancel("no answer is awaited any more", null);
        } else {
            loop.schedule(CHECK_INTERVAL_MS, () -> tick(call, untilMs));
        }
    }

    private boolean isComplete() {
        return requests.stream().allMatch(pending -> pending.result().isDone());
    }

    private void failAll(String why) {
        fail(any -> true, why);
    }

    private void fail(Predicate<PendingRequest<A>> matches, String why) {
        for (PendingRequest<A> pending : requests) {
            if (!pending.result().isDone() && matches.test(pending)) {
                Failure failure = new Failure(ErrorCode.UNAVAILABLE, "broker " + broker + " did not answer: " + why);
                pending.result().complete(refusal.apply(failure));
            }
        }
    }
}
