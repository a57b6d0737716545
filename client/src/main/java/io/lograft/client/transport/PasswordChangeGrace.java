package io.lograft.client.transport;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.util.function.LongSupplier;

/**
 * Lets a client survive a change of its password, whose file may be written a moment later. Once a password has worked,
 * refused sign-ins are reported as {@code BUSY} for a few seconds from the first one. Every caller repeats such a call,
 * and so rereads the file. Thread-safe.
 */
final class PasswordChangeGrace {
    static final long GRACE_MS = 4_000;

    private final LongSupplier clockMs;
    private boolean hasWorked;
    private long endMs = Long.MIN_VALUE;

    PasswordChangeGrace(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** Returns the same call, which signs in with a password. */
    <Q, R> ClientCall<Q, R> around(ClientCall<Q, R> call) {
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(new GraceListener<>(listener), headers);
            }
        };
    }

    private synchronized void noteAccepted() {
        hasWorked = true;
    }

    /** The grace begins with the first refusal. */
    private synchronized boolean excusesRefusal() {
        if (hasWorked) {
            hasWorked = false;
            endMs = clockMs.getAsLong() + GRACE_MS;
        }
        return clockMs.getAsLong() < endMs;
    }

    private final class GraceListener<R> extends SimpleForwardingClientCallListener<R> {
        private boolean isAccepted;

        private GraceListener(ClientCall.Listener<R> listener) {
            super(listener);
        }

        /** A broker sends no headers if it refuses the sign-in. */
        @Override
        public void onHeaders(Metadata headers) {
            isAccepted = true;
            noteAccepted();
            super.onHeaders(headers);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.getCode() == Status.Code.UNAUTHENTICATED && !isAccepted && excusesRefusal()) {
                StatusRuntimeException busy =
                        GrpcErrors.exception(ErrorCode.BUSY, String.valueOf(status.getDescription()));
                super.onClose(busy.getStatus(), busy.getTrailers());
            } else {
                super.onClose(status, trailers);
            }
        }
    }
}
