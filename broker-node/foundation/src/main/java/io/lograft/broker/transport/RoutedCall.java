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
 * One gRPC call that carries several requests to a partition leader or coordinator. A request stops waiting as soon as
 * that broker loses the role, so a hung broker cannot delay it further. Requests without a response fail with
 * UNAVAILABLE. Timeouts use the loop's clock, which may be simulated. Thread-safe.
 *
 * @param questions the requests, all initially routed to {@code broker}
 * @param refusal turns a failure into a result
 */
public record RoutedCall<A>(EventLoop loop, BrokerId broker, List<Awaited<A>> questions, Function<Failure, A> refusal) {
    private static final long WATCH_MS = 250;

    /** Longer than a coordinator holds a request, a leader loads a queue, or either waits for a commit. */
    private static final long ANSWER_WITHIN_MS = 8_000;

    /**
     * The future result of one request. {@code route} returns the broker that can serve it according to the current
     * metadata.
     */
    public record Awaited<A>(Supplier<Destination> route, CompletableFuture<A> answer) {}

    /** Makes the call. {@code responses} must complete the requests that each response covers. */
    public <Q, R> void start(PeerCalls peers, MethodDescriptor<Q, R> method, Q request, Consumer<R> responses) {
        Optional<? extends Channel> channel = peers.channelTo(broker);
        if (channel.isEmpty()) {
            failAll("its address is not known");
            return;
        }
        long untilMs = loop.clock().nowMs() + ANSWER_WITHIN_MS;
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
        loop.schedule(WATCH_MS, () -> watch(call, untilMs));
    }

    private void watch(ClientCall<?, ?> call, long untilMs) {
        if (isAnswered()) {
            return;
        }
        Destination asked = new Destination.Found(broker);
        fail(question -> !question.route().get().equals(asked), "it leads no more");
        if (loop.clock().nowMs() >= untilMs) {
            failAll(ANSWER_WITHIN_MS + " ms have passed");
        }
        if (isAnswered()) {
            call.cancel("no answer is awaited any more", null);
        } else {
            loop.schedule(WATCH_MS, () -> watch(call, untilMs));
        }
    }

    private boolean isAnswered() {
        return questions.stream().allMatch(question -> question.answer().isDone());
    }

    private void failAll(String why) {
        fail(any -> true, why);
    }

    private void fail(Predicate<Awaited<A>> matches, String why) {
        for (Awaited<A> question : questions) {
            if (!question.answer().isDone() && matches.test(question)) {
                Failure failure = new Failure(ErrorCode.UNAVAILABLE, "broker " + broker + " did not answer: " + why);
                question.answer().complete(refusal.apply(failure));
            }
        }
    }
}
