package io.lograft.client;

import io.grpc.MethodDescriptor;
import io.lograft.client.core.ClientRetryPolicy;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.DescribeClusterResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Sends the SDK's admin requests to any broker, and converts errors to {@link LograftException}. Thread-safe. */
final class AdminCalls {
    /** The metadata version of Lograft 0.8.0. */
    private static final int OLDEST_METADATA_VERSION = 10;

    private final Session session;
    private final long timeoutMs;

    AdminCalls(Session session, long timeoutMs) {
        this.session = session;
        this.timeoutMs = timeoutMs;
    }

    /** Sends a request to any broker, and waits for the response. */
    <Q, R> R callAndWait(MethodDescriptor<Q, R> method, Q request) {
        return join(call(idempotent(method, request), Function.identity()));
    }

    /**
     * Throws with UNSUPPORTED_VERSION if the cluster is older than this SDK supports. Call it before a request of which
     * an older broker would ignore a part. Such a broker refuses a method that it lacks by itself.
     */
    void requireSupportedCluster() {
        requireSupported(callAndWait(
                MetadataServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance()));
    }

    /** Throws with UNSUPPORTED_VERSION if this cluster is older than the SDK supports. */
    static void requireSupported(DescribeClusterResponse cluster) {
        int version = cluster.getMetadataVersion();
        // A broker that has no metadata yet reports no cluster id.
        if (version < OLDEST_METADATA_VERSION && !cluster.getClusterId().isEmpty()) {
            throw new LograftException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "this client needs brokers of Lograft 0.8.0 or later at metadata version " + OLDEST_METADATA_VERSION
                            + ", and the cluster has metadata version " + version
                            + "; upgrade the cluster, or use a client of its own release");
        }
    }

    /** Sends a request to all live brokers, and waits for their responses. */
    <Q, R> Collection<R> askEveryBroker(MethodDescriptor<Q, R> method, Q request) {
        return join(decoded(session.calls().everyBroker(idempotent(method, request), timeoutMs), Map::values));
    }

    /** Sends a removal request and waits. After a lost response, the error {@code absent} counts as success. */
    <Q, R> void remove(MethodDescriptor<Q, R> method, Q request, ErrorCode absent) {
        join(call(nonIdempotent(method, request, absent), response -> null));
    }

    /**
     * Builds a request for a change that fails with {@code alreadyAppliedError} if repeated. The response is null if an
     * earlier attempt has applied the change.
     */
    static <Q, R> ClientRpcSender.Request<Q, R> nonIdempotent(
            MethodDescriptor<Q, R> method, Q request, ErrorCode alreadyAppliedError) {
        return new ClientRpcSender.Request<>(method, request, response -> null, alreadyAppliedError);
    }

    /**
     * Sends a change, and gives {@code decode} the whole reply, which shows whether an earlier attempt may have been
     * applied.
     */
    <Q, R, T> CompletableFuture<T> change(
            MethodDescriptor<Q, R> method, Q request, Function<ClientRpcSender.Reply<R>, T> decode) {
        return decoded(
                session.calls()
                        .anyBroker(idempotent(method, request), timeoutMs)
                        .thenApply(reply -> reply.map(response -> reply)),
                decode);
    }

    /** Builds a request whose response body is not checked for errors. */
    static <Q, R> ClientRpcSender.Request<Q, R> idempotent(MethodDescriptor<Q, R> method, Q request) {
        return new ClientRpcSender.Request<>(method, request, response -> null);
    }

    <Q, R, T> CompletableFuture<T> call(ClientRpcSender.Request<Q, R> rpc, Function<R, T> decode) {
        return decoded(session.calls().anyBroker(rpc, timeoutMs), decode);
    }

    /** Sends a request that the broker may work on for up to {@code timeout}. */
    <Q, R, T> CompletableFuture<T> callLongRunning(
            ClientRpcSender.Request<Q, R> rpc, Duration timeout, Function<R, T> decode) {
        // The broker times out first, so that its response reports the outcome.
        return decoded(
                session.calls().anyBroker(rpc, ClientRetryPolicy.LONG_CHANGE, timeout.toMillis() + timeoutMs), decode);
    }

    /**
     * Sends a request that tells the broker how many milliseconds are left of {@code wait}, and waits for the response.
     * It is not repeated after that time. A broker that has begun gets {@code grace} more to report the outcome.
     */
    <Q, R> R callWithin(MethodDescriptor<Q, R> method, LongFunction<Q> request, Duration wait, Duration grace) {
        return join(decoded(
                session.calls()
                        .anyBrokerWithin(
                                leftMs -> idempotent(method, request.apply(leftMs)),
                                wait.toMillis(),
                                grace.toMillis() + timeoutMs),
                Function.identity()));
    }

    /** Sends a request that may take {@code work}, but is repeated only for as long as any other one. */
    <Q, R> R callSlow(MethodDescriptor<Q, R> method, Q request, Duration work) {
        return callWithin(method, leftMs -> request, Duration.ofMillis(timeoutMs), work);
    }

    private static <R, T> CompletableFuture<T> decoded(
            CompletableFuture<ClientRpcSender.Reply<R>> reply, Function<R, T> decode) {
        CompletableFuture<T> done = new CompletableFuture<>();
        ClientRpcSender.onReply(reply, done, known -> AdminProtoConverter.finish(done, known, decode));
        return done;
    }

    static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            if (FutureErrors.unwrap(e) instanceof LograftException failure) {
                throw new LograftException(failure.failure(), failure);
            }
            throw e;
        }
    }
}
