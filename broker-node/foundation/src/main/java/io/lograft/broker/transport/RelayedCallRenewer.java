package io.lograft.broker.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.RenewCredentialsRequest;
import io.lograft.proto.v1.RenewCredentialsResponse;
import io.lograft.wire.CallHeaders;
import java.util.concurrent.TimeUnit;

/**
 * Tells the target of a relayed stream when its user's rights have changed. If that fails, or if the target is too old
 * to send a ticket, the stream must end, because it would keep the former rights. One renewal is in flight
 * at a time, so that the newest arrives last. Thread-safe.
 */
final class RelayedCallRenewer {
    private final Channel target;
    private final RenewableCaller caller;
    private final Runnable endStream;
    private volatile String ticket;
    private boolean isRenewing;
    private boolean isDue;

    RelayedCallRenewer(Channel target, RenewableCaller caller, Runnable endStream) {
        this.target = target;
        this.caller = caller;
        this.endStream = endStream;
    }

    /** Takes the response headers of the target. */
    void headersReceived(Metadata headers) {
        ticket = headers.get(CallHeaders.RENEWAL_TICKET);
    }

    void rightsChanged() {
        if (ticket == null) {
            endStream.run();
        } else if (tryBegin()) {
            // The renewal must outlive the client's call that has caused it.
            Context.ROOT.run(this::send);
        }
    }

    private synchronized boolean tryBegin() {
        isDue = isRenewing;
        isRenewing = true;
        return !isDue;
    }

    private synchronized boolean endAndIsDue() {
        isRenewing = false;
        return isDue;
    }

    private void send() {
        ClientCall<RenewCredentialsRequest, RenewCredentialsResponse> call = target.newCall(
                LogServiceGrpc.getRenewCredentialsMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(PeerCalls.DEFAULT_TIMEOUT_MS, TimeUnit.MILLISECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (!status.isOk()) {
                            endStream.run();
                        } else if (endAndIsDue()) {
                            rightsChanged();
                        }
                    }
                },
                GrpcCallerContext.onBehalfOf(caller.current()));
        call.request(1);
        call.sendMessage(RenewCredentialsRequest.newBuilder().addTickets(ticket).build());
        call.halfClose();
    }
}
