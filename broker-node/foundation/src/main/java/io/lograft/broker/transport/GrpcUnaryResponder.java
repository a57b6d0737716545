package io.lograft.broker.transport;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.FutureErrors;
import io.lograft.wire.GrpcErrors;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a unary gRPC call with its response or a {@link Failure}. A handler rejects a call by throwing a
 * {@link RequestFailedException} or a status. If the client has cancelled meanwhile, gRPC drops the response.
 * Thread-safe.
 */
public final class GrpcUnaryResponder {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcUnaryResponder.class);

    private GrpcUnaryResponder() {}

    public static <R> void respond(StreamObserver<R> client, R response) {
        client.onNext(response);
        client.onCompleted();
    }

    public static void refuse(StreamObserver<?> client, ErrorCode code, String message) {
        client.onError(GrpcErrors.exception(code, message));
    }

    /** Begins the work, and answers when it ends. An {@link IllegalArgumentException} means a malformed request. */
    public static <R> void serve(StreamObserver<R> client, Supplier<CompletableFuture<R>> work) {
        serve(client, work, GrpcUnaryResponder::unexpected);
    }

    /**
     * Starts the work, and responds when it ends. An {@link IllegalArgumentException} means a malformed request, and
     * {@code otherwise} maps unexpected failures.
     */
    public static <R> void serve(
            StreamObserver<R> client, Supplier<CompletableFuture<R>> work, Function<Throwable, Failure> otherwise) {
        respondLater(
                client,
                CompletableFuture.completedFuture(work).thenCompose(Supplier::get),
                thrown -> thrown instanceof IllegalArgumentException
                        ? new Failure(ErrorCode.INVALID_REQUEST, String.valueOf(thrown.getMessage()))
                        : otherwise.apply(thrown));
    }

    /** Responds when the future completes. The request must already be validated. */
    public static <R> void respondLater(StreamObserver<R> client, CompletableFuture<R> later) {
        respondLater(client, later, GrpcUnaryResponder::unexpected);
    }

    /** Responds when the future completes. {@code otherwise} maps any failure that is not a deliberate rejection. */
    public static <R> void respondLater(
            StreamObserver<R> client, CompletableFuture<R> later, Function<Throwable, Failure> otherwise) {
        later.whenComplete((response, thrown) -> {
            Throwable cause = FutureErrors.unwrap(thrown);
            if (thrown == null) {
                respond(client, response);
            } else if (cause instanceof StatusRuntimeException status) {
                client.onError(status);
            } else {
                Failure failure =
                        cause instanceof RequestFailedException refused ? refused.refusal() : otherwise.apply(cause);
                client.onError(GrpcErrors.exception(failure));
            }
        });
    }

    /** Throws if the controller has refused the command. */
    public static void check(MetadataCommandReply reply) {
        if (!reply.isOk()) {
            throw new RequestFailedException(reply.error(), reply.message());
        }
    }

    /** Returns the response, or throws the controller's refusal. */
    public static <R> R unlessRefused(MetadataCommandReply reply, R response) {
        check(reply);
        return response;
    }

    /** Logs the failure. The client is not told its message, which may hold a secret. */
    public static Failure unexpected(Throwable thrown) {
        LOG.error("a call failed", thrown);
        return new Failure(ErrorCode.INTERNAL, "the call failed; the broker's log has the cause");
    }
}
