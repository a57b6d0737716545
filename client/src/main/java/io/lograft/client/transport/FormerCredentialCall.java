package io.lograft.client.transport;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.function.Supplier;

/**
 * A unary call with a new token or password, which is repeated with the former one if the broker refuses it. So a
 * half-written file does not fail the heartbeats that a client's open streams depend on. A refused call has had no
 * effect. Owned by: client loop.
 */
final class FormerCredentialCall<Q, R> extends ForwardingClientCall<Q, R> {
    private final Supplier<ClientCall<Q, R>> withFormer;
    private ClientCall<Q, R> attempt;
    private Q request;
    private int requestedCount;
    private boolean mayRepeat;

    FormerCredentialCall(ClientCall<Q, R> first, Supplier<ClientCall<Q, R>> withFormer) {
        this.attempt = first;
        this.withFormer = withFormer;
    }

    @Override
    protected ClientCall<Q, R> delegate() {
        return attempt;
    }

    @Override
    public void start(ClientCall.Listener<R> listener, Metadata headers) {
        Metadata withoutCredential = new Metadata();
        withoutCredential.merge(headers);
        super.start(
                new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.getCode() == Status.Code.UNAUTHENTICATED && mayRepeat) {
                            repeat(listener, withoutCredential);
                        } else {
                            super.onClose(status, trailers);
                        }
                    }
                },
                headers);
    }

    private void repeat(ClientCall.Listener<R> listener, Metadata headers) {
        attempt = withFormer.get();
        attempt.start(listener, headers);
        attempt.request(requestedCount);
        attempt.sendMessage(request);
        attempt.halfClose();
    }

    @Override
    public void request(int count) {
        requestedCount += count;
        super.request(count);
    }

    @Override
    public void sendMessage(Q message) {
        request = message;
        super.sendMessage(message);
    }

    @Override
    public void halfClose() {
        mayRepeat = true;
        super.halfClose();
    }

    @Override
    public void cancel(String message, Throwable cause) {
        mayRepeat = false;
        super.cancel(message, cause);
    }
}
