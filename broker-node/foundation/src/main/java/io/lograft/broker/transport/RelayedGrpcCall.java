package io.lograft.broker.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.wire.GrpcErrors;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Relays one gRPC call through this broker, by forwarding messages between the client's incoming call and an outgoing
 * call to another broker. The next message is read from one call only when the other call is writable.
 *
 * <p>The callbacks of the two calls run on different network threads. Each call's callbacks send only on the other
 * call, so no call has two sending threads.
 */
final class RelayedGrpcCall {
    private static final String RENEWAL =
            LogServiceGrpc.getRenewCredentialsMethod().getFullMethodName();

    private final ServerCall<byte[], byte[]> client;
    private final ClientCall<byte[], byte[]> target;
    private final Context.CancellableContext outgoing;
    private final Throttle fromClient = new Throttle();
    private final Throttle fromTarget = new Throttle();
    private final Optional<RelayedStreamMemoryLimiter> window;
    private final Optional<RelayedCallRenewer> renewer;
    /** Why this broker has cancelled the outgoing call; null if it has not. */
    private volatile StatusRuntimeException refusal;

    private RelayedGrpcCall(
            ServerCall<byte[], byte[]> client,
            ClientCall<byte[], byte[]> target,
            Context.CancellableContext outgoing,
            Channel channel) {
        this.outgoing = outgoing;
        this.client = client;
        this.target = target;
        this.window = GrpcCallMemoryLimiter.windowOf(client);
        this.renewer = GrpcCallerContext.renewable()
                .map(caller -> new RelayedCallRenewer(
                        channel,
                        caller,
                        () -> refuse(GrpcErrors.exception(
                                ErrorCode.UNAVAILABLE, "the call was ended: the rights of its user have changed"))));
    }

    /**
     * Opens the outgoing call and joins the two. The headers go out first: the outgoing call may end before
     * {@code start} has returned, where its channel has just failed to connect, and then the incoming one is closed,
     * too.
     */
    static ServerCall.Listener<byte[]> start(
            ServerCall<byte[], byte[]> client, Channel channel, MethodDescriptor<byte[], byte[]> method) {
        CallOptions options = CallOptions.DEFAULT.withDeadline(Context.current().getDeadline());
        // Cancelling a context is safe on any thread, and while the other thread sends.
        Context.CancellableContext outgoing = Context.current().withCancellation();
        RelayedGrpcCall relayed =
                new RelayedGrpcCall(client, newCall(outgoing, channel, method, options), outgoing, channel);
        ClientCall<byte[], byte[]> target = relayed.target;
        boolean isRenewal = method.getFullMethodName().equals(RENEWAL);
        client.sendHeaders(new Metadata());
        target.start(
                relayed.new TargetListener(),
                isRenewal ? GrpcCallerContext.onBehalfWithTerm() : GrpcCallerContext.onBehalf());
        GrpcCallerContext.renewable()
                .ifPresent(caller -> caller.onRightsChanged(relayed.renewer.orElseThrow()::rightsChanged));
        target.request(1);
        client.request(1);
        return relayed.new ClientListener();
    }

    private static ClientCall<byte[], byte[]> newCall(
            Context context, Channel channel, MethodDescriptor<byte[], byte[]> method, CallOptions options) {
        Context former = context.attach();
        try {
            return channel.newCall(method, options);
        } finally {
            context.detach(former);
        }
    }

    /** Ends the outgoing call, which frees what the other broker has sent. The client gets the refusal from onClose. */
    private void refuse(StatusRuntimeException why) {
        refusal = why;
        outgoing.cancel(why);
    }

    /** Remembers that a message is to be asked for once the other side is ready. */
    private static final class Throttle {
        private boolean isWaiting;

        /**
         * Records that a message was forwarded, and returns true if the next may be requested now. Readiness is checked
         * under the lock. Otherwise the call could become ready just after the check, and no further message would be
         * requested.
         */
        synchronized boolean passed(BooleanSupplier readiness) {
            boolean isReady = readiness.getAsBoolean();
            isWaiting = !isReady;
            return isReady;
        }

        /**
         * Records that the receiving call is ready, and returns true if the request for the next message was waiting
         * for that.
         */
        synchronized boolean ready() {
            boolean was = isWaiting;
            isWaiting = false;
            return was;
        }
    }

    private final class ClientListener extends ServerCall.Listener<byte[]> {
        @Override
        public void onMessage(byte[] message) {
            target.sendMessage(message);
            if (fromClient.passed(target::isReady)) {
                client.request(1);
            }
        }

        @Override
        public void onHalfClose() {
            target.halfClose();
        }

        @Override
        public void onCancel() {
            target.cancel("the client of the relayed call is gone", null);
        }

        @Override
        public void onReady() {
            if (fromTarget.ready()) {
                window.ifPresent(RelayedStreamMemoryLimiter::release);
                target.request(1);
            }
        }
    }

    private final class TargetListener extends ClientCall.Listener<byte[]> {
        @Override
        public void onHeaders(Metadata headers) {
            renewer.ifPresent(own -> own.headersReceived(headers));
        }

        @Override
        public void onMessage(byte[] message) {
            client.sendMessage(message);
            if (fromTarget.passed(this::isClientReady)) {
                target.request(1);
            }
        }

        /** Takes the window under the throttle's lock, so that the event that releases it cannot come first. */
        private boolean isClientReady() {
            boolean isReady = client.isReady();
            if (!isReady && window.isPresent()) {
                window.get().hold(RelayedGrpcCall.this::refuse);
            }
            return isReady;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            window.ifPresent(RelayedStreamMemoryLimiter::release);
            outgoing.close();
            if (client.isCancelled()) {
                return;
            }
            if (refusal == null) {
                client.close(status, trailers);
            } else {
                client.close(refusal.getStatus(), refusal.getTrailers());
            }
        }

        @Override
        public void onReady() {
            if (fromClient.ready()) {
                client.request(1);
            }
        }
    }
}
