package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.client.core.ClientCallRetryLoop;
import io.lograft.client.core.ClientCallRouter;
import io.lograft.client.core.ClientRetryPolicy;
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
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * Sends the SDK's unary RPCs with retries: to any broker, to all brokers, or to partition leaders.
 * {@link #callWithRetries} accepts any {@link ClientCallRouter}; the one for coordinators is in
 * {@code transport.group}. Thread-safe. Responses arrive on the client loop, and closing the client completes all
 * pending futures.
 */
public final class ClientRpcSender {
    private static final long PROBE_TIMEOUT_MS = 5_000;

    private final ClientLoop loop;
    private final ClientMetadataUpdater metadata;
    private final ClientConnectionPool connections;
    private final AnyBrokerCallRouter anyBroker;

    ClientRpcSender(
            ClientLoop loop, ClientMetadataUpdater metadata, ClientConnectionPool connections, long connectTimeoutMs) {
        this.loop = loop;
        this.metadata = metadata;
        this.connections = connections;
        this.anyBroker = new AnyBrokerCallRouter(connections, connectTimeoutMs);
    }

    /**
     * A response or a failure.
     *
     * @param wasRepeated earlier attempts have failed, and any of them may have taken effect
     * @param mayBeDone an attempt has reached a broker, and its outcome is not known
     */
    public record Reply<R>(R response, Failure failure, boolean wasRepeated, boolean mayBeDone) {
        public Reply(R response, Failure failure) {
            this(response, failure, false, false);
        }

        /** Returns a reply that has only a failure. */
        public static <R> Reply<R> failed(Failure failure) {
            return new Reply<>(null, failure);
        }

        /** Returns this reply with its response converted. */
        public <T> Reply<T> map(Function<R, T> decode) {
            return new Reply<>(failure == null ? decode.apply(response) : null, failure, wasRepeated, mayBeDone);
        }
    }

    /**
     * A request, with the rules for evaluating its response.
     *
     * @param responseError returns the error in a response, or null on success; a retriable one is retried
     * @param alreadyAppliedError the error with which an already applied change is rejected, or null. After an attempt
     *     with an unknown outcome it counts as success, and the response may then be null
     */
    public record Request<Q, R>(
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, Failure> responseError,
            ErrorCode alreadyAppliedError) {
        /** Creates a query or an idempotent change. */
        public Request(MethodDescriptor<Q, R> method, Q request, Function<R, Failure> responseError) {
            this(method, request, responseError, null);
        }

        /** Returns the failure of the call or the error in its response, or null on success. */
        public Failure failureOf(Reply<R> reply) {
            return reply.failure() != null ? reply.failure() : responseError.apply(reply.response());
        }

        /**
         * Returns the failure, or null on success or if an earlier attempt has applied the change. Records an unknown
         * outcome in the retry loop.
         */
        public Failure failureOf(Reply<R> reply, ClientCallRetryLoop<R> retries) {
            Failure failure = failureOf(reply);
            if (failure == null || (retries.mayBeDone() && failure.code() == alreadyAppliedError)) {
                return null;
            }
            if (reply.failure() == null ? isOutcomeUnknown(failure.code()) : reply.mayBeDone()) {
                retries.markOutcomeUnknown();
            }
            return failure;
        }
    }

    /** Makes attempts until one succeeds, the rule forbids a retry, or the timeout expires. */
    public <R> CompletableFuture<Reply<R>> callWithRetries(
            ClientCallRouter<R> router, ClientRetryPolicy rule, long timeoutMs) {
        CompletableFuture<Reply<R>> done = new CompletableFuture<>();
        callWithRetries(router, rule, timeoutMs, done::complete);
        return loop.orAtEnd(done, new Reply<>(null, ClientLoop.CLOSED, true, true));
    }

    private <R> void callWithRetries(
            ClientCallRouter<R> router, ClientRetryPolicy rule, long timeoutMs, Consumer<Reply<R>> done) {
        ClientCallRetryLoop<R> retries =
                new ClientCallRetryLoop<>(router, rule, timeoutMs, new ClientCallRetryLoop.Port<>() {
                    @Override
                    public long nowMs() {
                        return ClientLoop.nowMs();
                    }

                    @Override
                    public void schedule(Runnable task, long delayMs) {
                        loop.schedule(task, delayMs);
                    }

                    @Override
                    public void ended(R response, Failure failure, boolean wasRepeated, boolean mayBeDone) {
                        done.accept(new Reply<>(response, failure, wasRepeated, mayBeDone));
                    }
                });
        loop.execute(retries::next);
    }

    /** Tries one broker after another until one responds. */
    public <Q, R> CompletableFuture<Reply<R>> anyBroker(Request<Q, R> rpc, ClientRetryPolicy rule, long timeoutMs) {
        return callWithRetries(anyBroker.route(rpc), rule, timeoutMs);
    }

    /**
     * Asks any broker for a change that takes long. No attempt begins after {@code waitMs}, and each request is built for
     * the rest of that time. A broker that has begun may answer for {@code graceMs} longer.
     */
    public <Q, R> CompletableFuture<Reply<R>> anyBrokerWithin(
            LongFunction<Request<Q, R>> rpcForLeftMs, long waitMs, long graceMs) {
        return callWithRetries(anyBroker.route(rpcForLeftMs, graceMs), ClientRetryPolicy.LONG_CHANGE, waitMs);
    }

    /** Sends the request to any broker with the default retry rule. */
    public <Q, R> CompletableFuture<Reply<R>> anyBroker(Request<Q, R> rpc, long timeoutMs) {
        return anyBroker(rpc, ClientRetryPolicy.ANY_BROKER, timeoutMs);
    }

    /**
     * Sends the request to any broker, for callers whose state belongs to the client loop. {@code done} is not notified
     * if the client closes.
     */
    public <Q, R> void anyBroker(Request<Q, R> rpc, long timeoutMs, Consumer<Reply<R>> done) {
        callWithRetries(anyBroker.route(rpc), ClientRetryPolicy.ANY_BROKER, timeoutMs, done);
    }

    /** Sends the request to all unfenced brokers, and returns their responses by id. */
    public <Q, R> CompletableFuture<Reply<Map<Integer, R>>> everyBroker(Request<Q, R> rpc, long timeoutMs) {
        return callWithRetries(
                new AllBrokersCallRouter<>(this, metadata, connections, rpc),
                ClientRetryPolicy.GROUP_OPERATOR,
                timeoutMs);
    }

    /** Queries the leaders, and returns results for all partitions or else a failure. */
    public <Q, R, A> CompletableFuture<Reply<Map<TopicPartition, A>>> leadersOfAll(
            Collection<TopicPartition> partitions,
            PartitionLeaderRpc<Q, R, A> rpc,
            ClientRetryPolicy rule,
            long timeoutMs) {
        metadata.start();
        return callWithRetries(
                new PartitionLeaderCallRouter<>(
                        metadata, connections, rpc, partitions, PartitionLeaderCallRouter.Need.ALL),
                rule,
                timeoutMs);
    }

    /**
     * Queries the leaders, and returns the last reply for each partition. A failed partition does not block the others,
     * and a missing topic is not waited for.
     */
    public <Q, R, A> CompletableFuture<Map<TopicPartition, Reply<A>>> leadersOfEach(
            Collection<TopicPartition> partitions,
            PartitionLeaderRpc<Q, R, A> rpc,
            ClientRetryPolicy rule,
            long timeoutMs) {
        metadata.start();
        PartitionLeaderCallRouter<Q, R, A> route = new PartitionLeaderCallRouter<>(
                metadata, connections, rpc, partitions, PartitionLeaderCallRouter.Need.EACH);
        return callWithRetries(route, rule, timeoutMs)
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
    private static boolean isOutcomeUnknown(ErrorCode code) {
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
        GrpcCallDeliveryTracker progress = new GrpcCallDeliveryTracker();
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
                boolean mayBeDone = progress.isSent() && (!progress.isAnswered() || isOutcomeUnknown(failure.code()));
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
        String why =
                cause == null || cause.getMessage() == null ? "" : " (" + ClientChannelSecurity.reason(cause) + ")";
        Failure failure = error.failure().withSuffix(why);
        if (cause != null && ClientChannelSecurity.isTlsMismatch(cause)) {
            return failure.withDetail(Failure.TLS_MISMATCH, true);
        }
        return isConnectionRefused(cause) ? failure.withRemedy(Failure.Remedy.START_BROKER) : failure;
    }

    /** Netty gives all failures to connect one type, so the text of the operating system decides. */
    private static boolean isConnectionRefused(Throwable cause) {
        return cause != null && String.valueOf(cause.getMessage()).contains("Connection refused");
    }
}
