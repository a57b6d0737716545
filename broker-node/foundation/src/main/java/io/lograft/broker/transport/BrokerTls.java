package io.lograft.broker.transport;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.CertificateAuthenticator;
import io.lograft.broker.access.login.CredentialAuthenticator;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.LiveTrust;
import io.lograft.client.tls.TlsFiles;
import io.lograft.client.transport.ClientChannelSecurity;
import io.lograft.model.Failure;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.AsciiString;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * Sets up TLS on a broker's ports. Each port also accepts plaintext, detected from the first byte. So a cluster can be
 * secured without new ports, probes need no certificate, and a client without TLS can get a useful error. Thread-safe.
 */
public final class BrokerTls {
    private static final int TLS_HANDSHAKE = 0x16;
    private static final long FIRST_CHECK_MS = 3_000;
    private static final long CHECK_INTERVAL_MS = 1_000;

    static {
        // A resumed session has the certificate of the first one, which may have been renewed since. Read once by
        // Netty.
        System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
    }

    private final BrokerCertificates certificates;
    private final CertificateAuthenticator certificateAuth;
    private final CredentialAuthenticator credentialAuth;
    private final SslContext grpc;
    private final SslContext kafka;
    private final SslContext http;
    private final SslContext dialling;

    public BrokerTls(
            BrokerCertificates certificates,
            CertificateAuthenticator certificateAuth,
            CredentialAuthenticator credentialAuth,
            TlsVersionsAndCiphers choice)
            throws SSLException {
        this.certificates = certificates;
        this.certificateAuth = certificateAuth;
        this.credentialAuth = credentialAuth;
        // A TLS handshake proves possession of the key, but cannot explain a rejection. So the gRPC interceptor checks
        // the certificate.
        grpc = choice.buildForGrpc(server(SniCertificateSelector.Preference.OWN, chain -> {}));
        kafka = choice.build(server(SniCertificateSelector.Preference.PUBLIC, new KnownClients()));
        // Browsers offer every certificate that they have unless authorities are named, and only the JDK names them
        // afresh for each handshake.
        http = choice.build(server(SniCertificateSelector.Preference.PUBLIC, new KnownClients() {
                    @Override
                    public List<X509Certificate> issuers() {
                        TlsFiles.Content now = certificates.content();
                        return Stream.concat(Stream.of(now.authorities()), now.clientAuthorities().stream())
                                .flatMap(each -> each.certificates().stream())
                                .toList();
                    }
                })
                .sslProvider(SslProvider.JDK));
        dialling = ClientChannelSecurity.context(certificates::content);
    }

    private class KnownClients implements LiveTrust.Clients {
        @Override
        public void check(List<X509Certificate> chain) throws CertificateException {
            certificateAuth.identify(chain, "");
        }
    }

    private SslContextBuilder server(SniCertificateSelector.Preference preference, LiveTrust.Clients clients) {
        return SslContextBuilder.forServer(new SniCertificateSelector(certificates, preference))
                .trustManager(new LiveTrust(certificates::content, clients))
                .clientAuth(ClientAuth.OPTIONAL)
                .sessionTimeout(1);
    }

    public CertificateAuthenticator certificateAuth() {
        return certificateAuth;
    }

    SslContext dialling() {
        return dialling;
    }

    /** Returns the TLS session, or empty without TLS and before the handshake is done. */
    public static Optional<SSLSession> sessionOf(Channel connection) {
        return Optional.ofNullable(connection.pipeline().get(SslHandler.class))
                .filter(handler -> handler.handshakeFuture().isSuccess())
                .map(handler -> handler.engine().getSession());
    }

    static boolean isHandshake(ByteBuf first) {
        return first.getByte(first.readerIndex()) == TLS_HANDSHAKE;
    }

    /** Returns the first pipeline handler of a new Kafka connection, which adds TLS if the client uses it. */
    public ChannelHandler forKafka() {
        return decrypting(kafka, "kafka");
    }

    /** Returns the first pipeline handler of a new HTTP connection, which adds TLS if the client uses it. */
    public ChannelHandler forHttp() {
        return decrypting(http, "http");
    }

    private ChannelHandler decrypting(SslContext encryption, String protocol) {
        return new FirstByte(protocol, (context, isTls) -> {
            if (isTls) {
                context.pipeline().addAfter(context.name(), null, encryption.newHandler(context.alloc()));
            }
        });
    }

    InternalProtocolNegotiator.ProtocolNegotiator forGrpc() {
        return new InternalProtocolNegotiator.ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return AsciiString.of("https");
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler calls) {
                return new FirstByte("grpc", (context, isTls) -> {
                    var negotiator = isTls
                            ? InternalProtocolNegotiators.serverTls(grpc)
                            : InternalProtocolNegotiators.serverPlaintext();
                    context.pipeline().addAfter(context.name(), null, negotiator.newHandler(calls));
                    // gRPC has fired the event before this handler was there.
                    context.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
                });
            }

            @Override
            public void close() {}
        };
    }

    private final class FirstByte extends ByteToMessageDecoder {
        private final String protocol;
        private final BiConsumer<ChannelHandlerContext, Boolean> chosen;

        private FirstByte(String protocol, BiConsumer<ChannelHandlerContext, Boolean> chosen) {
            this.protocol = protocol;
            this.chosen = chosen;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf first, List<Object> unused) {
            boolean isTls = isHandshake(first);
            chosen.accept(context, isTls);
            if (isTls) {
                monitorHandshake(context.channel(), protocol);
            }
            context.pipeline().remove(this);
        }
    }

    private void monitorHandshake(Channel connection, String protocol) {
        String host =
                ((InetSocketAddress) connection.remoteAddress()).getAddress().getHostAddress();
        SslHandler handler = connection.pipeline().get(SslHandler.class);
        handler.handshakeFuture().addListener(shaken -> {
            if (shaken.isSuccess()) {
                closeWhenInvalid(connection, handler.engine().getSession());
            } else if (shaken.cause() instanceof SSLException failed) {
                credentialAuth.failed(
                        protocol,
                        host,
                        Failure.unauthenticated(Certificates.complaint(failed)
                                .orElse("the TLS handshake failed: " + failed.getMessage())));
            }
        });
    }

    /**
     * Closes the connection once its certificate or CA is no longer valid. The client reconnects with its current ones.
     */
    private void closeWhenInvalid(Channel connection, SSLSession session) {
        AtomicBoolean isClosing = new AtomicBoolean();
        Runnable check = () -> {
            if (!isClosing.get() && certificateAuth.holder(session).isEmpty()) {
                isClosing.set(true);
                ConnectionCloser.closeLapsed(connection);
            }
        };
        Future<?> checks = connection
                .eventLoop()
                .scheduleWithFixedDelay(check, FIRST_CHECK_MS, CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
        connection.closeFuture().addListener(closed -> checks.cancel(false));
    }
}
