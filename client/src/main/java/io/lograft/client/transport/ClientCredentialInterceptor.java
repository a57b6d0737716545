package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.lograft.wire.CallHeaders;
import java.security.cert.Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Adds a client's authentication and other headers to the calls of one channel, and reports its streams to the
 * {@link StreamCredentialRenewer}. Thread-safe.
 */
final class ClientCredentialInterceptor implements ClientInterceptor {
    private final ClientLoop loop;
    private final ClientChannelSecurity security;
    private final StreamCredentialRenewer renewer;
    private final Supplier<ManagedChannel> reconnect;

    /** {@code reconnect} opens another channel to the same address, without an interceptor. */
    ClientCredentialInterceptor(
            ClientLoop loop,
            ClientChannelSecurity security,
            StreamCredentialRenewer renewer,
            Supplier<ManagedChannel> reconnect) {
        this.loop = loop;
        this.security = security;
        this.renewer = renewer;
        this.reconnect = reconnect;
    }

    /** Returns a channel that adds exactly these headers to its calls. */
    static Channel withHeaders(Channel channel, Map<String, String> headers) {
        Metadata added = new Metadata();
        headers.forEach((name, value) -> added.put(CallHeaders.key(name), value));
        return headers.isEmpty()
                ? channel
                : ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(added));
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        Map<String, String> headers = security.headers();
        ClientCall<Q, R> call = newCall(method, options, next, headers);
        boolean hasOwnPassword = !security.isDelegated()
                && headers.getOrDefault(CallHeaders.AUTHORIZATION.name(), "").startsWith("Basic ");
        return hasOwnPassword ? security.passwordGrace().around(call) : call;
    }

    private <Q, R> ClientCall<Q, R> newCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next, Map<String, String> headers) {
        ClientCall<Q, R> call = withHeaders(next, headers).newCall(method, options);
        if (!method.getType().serverSendsOneMessage()) {
            return new ReportedStream<>(call, new StreamCredentialRenewer.Route(next, reconnect), headers);
        }
        Optional<Map<String, String>> former = renewer.acceptedHeaders().filter(accepted -> !accepted.equals(headers));
        return former.isEmpty()
                ? call
                : new FormerCredentialCall<>(
                        call, () -> withHeaders(next, former.get()).newCall(method, options));
    }

    private final class ReportedStream<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final StreamCredentialRenewer.Stream stream;
        /** The stream's owner learns of the renewer's cancellation a little later, and may send until then. */
        private volatile boolean isCancelled;

        private ReportedStream(
                ClientCall<Q, R> call, StreamCredentialRenewer.Route route, Map<String, String> headers) {
            super(call);
            this.stream = new StreamCredentialRenewer.Stream(route, headers, () -> {
                isCancelled = true;
                call.cancel("the stream could not take its caller's new rights", null);
            });
        }

        @Override
        public void start(ClientCall.Listener<R> listener, Metadata sent) {
            // A client that shares this channel renews its own streams.
            if (sent.containsKey(CallHeaders.ON_BEHALF_OF)) {
                super.start(listener, sent);
                return;
            }
            loop.execute(() -> renewer.opened(stream));
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onHeaders(Metadata received) {
                            String ticket = received.get(CallHeaders.RENEWAL_TICKET);
                            if (ticket != null) {
                                Optional<Certificate> shown = shownCertificate();
                                loop.execute(() -> renewer.ticketReceived(stream, ticket, shown));
                            }
                            super.onHeaders(received);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            loop.execute(() -> renewer.closed(stream));
                            super.onClose(status, trailers);
                        }
                    },
                    sent);
        }

        /** The connection may be older than the client's current certificate. */
        private Optional<Certificate> shownCertificate() {
            return Optional.ofNullable(getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                    .map(session -> session.getLocalCertificates())
                    .filter(chain -> chain.length > 0)
                    .map(chain -> chain[0]);
        }

        @Override
        public void sendMessage(Q message) {
            if (!isCancelled) {
                super.sendMessage(message);
            }
        }

        @Override
        public void halfClose() {
            if (!isCancelled) {
                super.halfClose();
            }
        }
    }
}
