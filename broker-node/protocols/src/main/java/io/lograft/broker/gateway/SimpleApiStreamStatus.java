package io.lograft.broker.gateway;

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

/**
 * Ends the streams of the simple API with the status UNAVAILABLE for every failure that may pass, so that a generated
 * client needs one rule for opening a stream again. The details keep the precise error code. Thread-safe.
 */
public final class SimpleApiStreamStatus implements ServerInterceptor {
    /** The SDK retries these, but a stream ends with them only if they last. */
    private static final Set<ErrorCode> LASTING =
            Set.of(ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_PARTITION, ErrorCode.CORRUPT_BATCH);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (method.getType().serverSendsOneMessage() || !LogServiceGrpc.SERVICE_NAME.equals(method.getServiceName())) {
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
