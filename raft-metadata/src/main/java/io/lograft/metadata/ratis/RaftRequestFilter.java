package io.lograft.metadata.ratis;

import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Passes the requests of one gRPC call on to the Raft library (Ratis), until one is refused. The call then ends with
 * {@code UNAVAILABLE}, so its sender retries. gRPC delivers a call's events one after the other.
 */
final class RaftRequestFilter<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private final Metadata trailers;
    private final Function<Q, Optional<String>> refusal;
    private boolean isRefused;

    /** {@code refusal} returns the reason to refuse a request, or empty to let it pass. A refusal has the trailers. */
    RaftRequestFilter(
            ServerCall<Q, ?> call,
            ServerCall.Listener<Q> next,
            Metadata trailers,
            Function<Q, Optional<String>> refusal) {
        super(next);
        this.call = call;
        this.trailers = trailers;
        this.refusal = refusal;
    }

    @Override
    public void onMessage(Q message) {
        if (isRefused) {
            return;
        }
        Optional<String> reason = refusal.apply(message);
        isRefused = reason.isPresent();
        if (isRefused) {
            call.close(Status.UNAVAILABLE.withDescription(reason.get()), trailers);
        } else {
            super.onMessage(message);
        }
    }

    @Override
    public void onHalfClose() {
        if (!isRefused) {
            super.onHalfClose();
        }
    }
}
