package io.lograft.broker.transport;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RefusedException;
import io.lograft.metadata.command.CommandReply;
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
 * {@link RefusedException} or a status. If the client has cancelled meanwhile, gRPC drops the response. Thread-safe.
 */
public final class Responder {
    private static final Logger LOG = LoggerFactory.getLogger(Responder.class);

    private Responder() {}

    public static <R> void answer(StreamObserver<R> client, R response) {
        client.onNext(response);
        client.onCompleted();
    }

    public static void refuse(StreamObserver<?> client, ErrorCode code, String message) {
        client.onError(GrpcErrors.exception(code, message));
    }

    /** Begins the work, and answers when it ends. An {@link IllegalArgumentException} means a malformed request. */
    public static <R> void serve(StreamObserver<R> client, Supplier<CompletableFuture<R>> work) {
        serve(client, work, Responder::unforeseen);
    }

    /**
     * Starts the work, and responds when it ends. An {@link IllegalArgumentException} means a malformed request, and
     * {@code otherwise} maps unexpected failures.
     */
    public static <R> void serve(
            StreamObserver<R> client, Supplier<CompletableFuture<R>> work, Function<Throwable, Failure> otherwise) {
        answerLater(
                client,
                CompletableFuture.completedFuture(work).thenCompose(Supplier::get),
                thrown -> thrown instanceof IllegalArgumentException
                        ? new Failure(ErrorCode.INVALID_REQUEST, String.valueOf(thrown.getMessage()))
                        : otherwise.apply(thrown));
    }

    /** Responds when the future completes. The request must already be validated. */
    public static <R> void answerLater(StreamObserver<R> client, CompletableFuture<R> later) {
        answerLater(client, later, Responder::unforeseen);
    }

    /** Responds when the future completes. {@code otherwise} maps any failure that is not a deliberate rejection. */
    public static <R> void answerLater(
            StreamObserver<R> client, CompletableFuture<R> later, Function<Throwable, Failure> otherwise) {
        var unused = later.whenComplete((response, thrown) -> {
            Throwable cause = FutureErrors.unwrap(thrown);
            if (thrown == null) {
                answer(client, response);
            } else if (cause instanceof StatusRuntimeException status) {
                client.onError(status);
            } else {
                Failure failure =
                        cause instanceof RefusedException refused ? refused.refusal() : otherwise.apply(cause);
                client.onError(GrpcErrors.exception(failure));
            }
        });
    }

    /** Throws if the controller has refused the command. */
    public static void check(CommandReply reply) {
        if (!reply.isOk()) {
            throw new RefusedException(reply.error(), reply.message());
        }
    }

    /** Returns the response, or throws the controller's refusal. */
    public static <R> R unlessRefused(CommandReply reply, R response) {
        check(reply);
        return response;
    }

    /** Logs the failure. The client is not told its message, which may hold a secret. */
    public static Failure unforeseen(Throwable thrown) {
        LOG.error("a call failed", thrown);
        return new Failure(ErrorCode.INTERNAL, "the call failed; the broker's log has the cause");
    }
}
