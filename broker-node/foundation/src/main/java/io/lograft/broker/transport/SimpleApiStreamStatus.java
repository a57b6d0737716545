package io.lograft.broker.transport;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.wire.GrpcErrors;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Ends the streams of the simple API with the status UNAVAILABLE for every failure that may pass, so that a generated
 * client needs one rule for opening a stream again. The details keep the precise error code. Thread-safe.
 */
public final class SimpleApiStreamStatus implements ServerInterceptor {
    /** The SDK retries these, but a stream ends with them only if they last. */
    private static final Set<ErrorCode> LASTING =
            Set.of(ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_PARTITION, ErrorCode.CORRUPT_BATCH);

    private static final Set<String> STREAMS = LogServiceGrpc.getServiceDescriptor().getMethods().stream()
            .filter(method -> !method.getType().serverSendsOneMessage())
            .map(MethodDescriptor::getFullMethodName)
            .collect(Collectors.toUnmodifiableSet());

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!STREAMS.contains(call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        return next.startCall(
                new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        StatusRuntimeException end = unified(status.asRuntimeException(trailers));
                        super.close(end.getStatus(), end.getTrailers());
                    }
                },
                headers);
    }

    /** Returns the end for a call with this HTTP/2 path, which is refused before any interceptor can see that. */
    static StatusRuntimeException atPath(String path, StatusRuntimeException end) {
        return path.startsWith("/") && STREAMS.contains(path.substring(1)) ? unified(end) : end;
    }

    static StatusRuntimeException unified(StatusRuntimeException end) {
        if (end.getStatus().isOk()) {
            return end;
        }
        ErrorCode code = GrpcErrors.of(end).code();
        return code.isRetriable() && !LASTING.contains(code)
                ? GrpcErrors.withStatus(end, Status.Code.UNAVAILABLE)
                : end;
    }
}
