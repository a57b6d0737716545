package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.client.core.Attempts;
import io.lograft.client.core.RetryRule;
import io.lograft.client.core.Route;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Sends the SDK's unary RPCs with retries: to any broker, to all brokers, or to partition leaders. {@link #drive}
 * accepts any {@link Route}; the one for coordinators is in {@code transport.group}. Thread-safe. Responses arrive on
 * the client loop, and closing the client completes all pending futures.
 */
public final class Calls {
    private static final long PROBE_TIMEOUT_MS = 5_000;

    private final ClientLoop loop;
    private final Metadata metadata;
    private final Connections connections;
    private final ToAnyBroker anyBroker;

    Calls(ClientLoop loop, Metadata metadata, Connections connections, long connectTimeoutMs) {
        this.loop = loop;
        this.metadata = metadata;
        this.connections = connections;
        this.anyBroker = new ToAnyBroker(connections, connectTimeoutMs);
    }

    /**
     * A response or a failure.
     *
     * @param wasRepeated earlier attempts have failed, and any of them may have taken effect
     * @param mayBeDone an attempt has reached a broker, and its outcome is not known
     */
    public record Reply<R>(R answer, Failure failure, boolean wasRepeated, boolean mayBeDone) {
        public Reply(R answer, Failure failure) {
            this(answer, failure, false, false);
        }

        /** Returns a reply that has only a failure. */
        public static <R> Reply<R> failed(Failure failure) {
            return new Reply<>(null, failure);
        }

        /** Returns this reply with its response converted. */
        public <T> Reply<T> map(Function<R, T> decode) {
            return new Reply<>(failure == null ? decode.apply(answer) : null, failure, wasRepeated, mayBeDone);
        }
    }

    /**
     * A request, with the rules for evaluating its response.
     *
     * @param refusal returns the error in a response, or null on success; a retriable one is retried
     * @param whereDone the error with which an already applied change is rejected, or null. After an attempt with an
     *     unknown outcome it counts as success, and the response may then be null
     */
    public record Question<Q, R>(
            MethodDescriptor<Q, R> method, Q request, Function<R, Failure> refusal, ErrorCode whereDone) {
        /** Creates a query or an idempotent change. */
        public Question(MethodDescriptor<Q, R> method, Q request, Function<R, Failure> refusal) {
            this(method, request, refusal, null);
        }

        /** Returns the failure of the call or the error in its response, or null on success. */
        public Failure failureOf(Reply<R> reply) {
            return reply.failure() != null ? reply.failure() : refusal.apply(reply.answer());
        }

        /**
         * Returns the failure, or null on success or if an earlier attempt has applied the change. Records an unknown
         * outcome in the retry loop.
         */
        public Failure failureOf(Reply<R> reply, Attempts<R> attempts) {
            Failure failure = failureOf(reply);
            if (failure == null || (attempts.mayBeDone() && failure.code() == whereDone)) {
                return null;
            }
            if (reply.failure() == null ? leavesDoubt(failure.code()) : reply.mayBeDone()) {
                attempts.doubt();
            }
            return failure;
        }
    }

    /** Makes attempts until one succeeds, the rule forbids a retry, or the timeout expires. */
    public <R> CompletableFuture<Reply<R>> drive(Route<R> route, RetryRule rule, long timeoutMs) {
        CompletableFuture<Reply<R>> done = new CompletableFuture<>();
        drive(route, rule, timeoutMs, done::complete);
        return loop.orAtEnd(done, new Reply<>(null, ClientLoop.CLOSED, true, true));
    }

    private <R> void drive(Route<R> route, RetryRule rule, long timeoutMs, Consumer<Reply<R>> done) {
        Attempts<R> attempts = new Attempts<>(route, rule, timeoutMs, new Attempts.Port<>() {
            @Override
            public long nowMs() {
                return ClientLoop.nowMs();
            }

            @Override
            public void schedule(Runnable task, long delayMs) {
                loop.schedule(task, delayMs);
            }

            @Override
            public void ended(R answer, Failure failure, boolean wasRepeated, boolean mayBeDone) {
                done.accept(new Reply<>(answer, failure, wasRepeated, mayBeDone));
            }
        });
        loop.execute(attempts::next);
    }

    /** Tries one broker after another until one responds. */
    public <Q, R> CompletableFuture<Reply<R>> anyBroker(Question<Q, R> question, RetryRule rule, long timeoutMs) {
        return drive(anyBroker.route(question), rule, timeoutMs);
    }

    /** Sends the request to any broker with the default retry rule. */
    public <Q, R> CompletableFuture<Reply<R>> anyBroker(Question<Q, R> question, long timeoutMs) {
        return anyBroker(question, RetryRule.ANY_BROKER, timeoutMs);
    }

    /**
     * Sends the request to any broker, for callers whose state belongs to the client loop. {@code done} is not notified
     * if the client closes.
     */
    public <Q, R> void anyBroker(Question<Q, R> question, long timeoutMs, Consumer<Reply<R>> done) {
        drive(anyBroker.route(question), RetryRule.ANY_BROKER, timeoutMs, done);
    }

    /** Sends the request to all unfenced brokers, and returns their responses by id. */
    public <Q, R> CompletableFuture<Reply<Map<Integer, R>>> everyBroker(Question<Q, R> question, long timeoutMs) {
        return drive(new ToEveryBroker<>(this, metadata, connections, question), RetryRule.GROUP_OPERATOR, timeoutMs);
    }

    /** Queries the leaders, and returns results for all partitions or else a failure. */
    public <Q, R, A> CompletableFuture<Reply<Map<TopicPartition, A>>> leadersOfAll(
            Collection<TopicPartition> partitions, LeaderQuestion<Q, R, A> question, RetryRule rule, long timeoutMs) {
        metadata.start();
        return drive(new ToLeaders<>(metadata, connections, question, partitions, ToLeaders.Need.ALL), rule, timeoutMs);
    }

    /**
     * Queries the leaders, and returns the last reply for each partition. A failed partition does not block the others,
     * and a missing topic is not waited for.
     */
    public <Q, R, A> CompletableFuture<Map<TopicPartition, Reply<A>>> leadersOfEach(
            Collection<TopicPartition> partitions, LeaderQuestion<Q, R, A> question, RetryRule rule, long timeoutMs) {
        metadata.start();
        ToLeaders<Q, R, A> route = new ToLeaders<>(metadata, connections, question, partitions, ToLeaders.Need.EACH);
        return drive(route, rule, timeoutMs)
                .thenApply(end -> ClientLoop.CLOSED.equals(end.failure())
                        ? partitions.stream()
                                .distinct()
                                .collect(Collectors.toMap(
                                        partition -> partition, partition -> Reply.failed(end.failure())))
                        : route.replies());
    }

    /** Hands the reply to a step that is to complete {@code result}; whatever the step throws fails the result. */
    public static <R> void onReply(
            CompletableFuture<Reply<R>> reply, CompletableFuture<?> result, Consumer<Reply<R>> step) {
        reply.thenAccept(step).exceptionally(unforeseen -> {
            result.completeExceptionally(unforeseen);
            return null;
        });
    }

    /**
     * Returns true if a request may have taken effect despite this error. A deposed coordinator also fails requests
     * that it has appended.
     */
    private static boolean leavesDoubt(ErrorCode code) {
        return code == ErrorCode.REQUEST_TIMED_OUT
                || code == ErrorCode.OUTCOME_UNKNOWN
                || code == ErrorCode.NOT_COORDINATOR;
    }

    /**
     * Checks that a channel reaches its broker, with an empty request that needs no permission. {@code done} gets null
     * on success.
     */
    static void probe(Channel channel, Consumer<Failure> done) {
        unary(
                channel,
                MetadataServiceGrpc.getListOffsetsMethod(),
                ListOffsetsRequest.getDefaultInstance(),
                PROBE_TIMEOUT_MS,
                reply -> done.accept(reply.failure()));
    }

    /** Makes one call without retries. Runs on the client loop. */
    public static <Q, R> void unary(
            Channel channel, MethodDescriptor<Q, R> method, Q request, long timeoutMs, Consumer<Reply<R>> done) {
        CallProgress progress = new CallProgress();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                .withStreamTracerFactory(progress);
        ClientCalls.asyncUnaryCall(channel.newCall(method, options), request, new StreamObserver<R>() {
            private R answer;

            @Override
            public void onNext(R value) {
                answer = value;
            }

            @Override
            public void onError(Throwable t) {
                Failure failure = failure(t);
                boolean mayBeDone = progress.isSent() && (!progress.isAnswered() || leavesDoubt(failure.code()));
                done.accept(new Reply<>(null, failure, false, mayBeDone));
            }

            @Override
            public void onCompleted() {
                done.accept(new Reply<>(answer, null));
            }
        });
    }

    public static Failure failure(Throwable thrown) {
        RemoteError error = GrpcErrors.of(thrown);
        Throwable cause = thrown.getCause();
        String why = cause == null || cause.getMessage() == null ? "" : " (" + ChannelSecurity.reason(cause) + ")";
        Failure failure = error.failure().withSuffix(why);
        return isConnectionRefused(cause) ? failure.withRemedy(Failure.Remedy.START_BROKER) : failure;
    }

    /** Netty gives all failures to connect one type, so the text of the operating system decides. */
    private static boolean isConnectionRefused(Throwable cause) {
        return cause != null && String.valueOf(cause.getMessage()).contains("Connection refused");
    }
}
