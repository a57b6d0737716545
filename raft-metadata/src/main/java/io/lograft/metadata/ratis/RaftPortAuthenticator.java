package io.lograft.metadata.ratis;

import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Secures the Raft port: it admits only brokers, and only the Raft protocol. Ratis, the Raft library, also serves its
 * client and admin protocols there, through which the holder of any certificate from the CA could change the metadata.
 *
 * <p>The port accepts both TLS and plaintext, because a quorum is switched to TLS one voter at a time, and Ratis cannot
 * choose TLS separately for each peer. Ratis shades gRPC and Netty, so the broker's own TLS classes cannot be used.
 */
final class RaftPortAuthenticator extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<Boolean> IS_BROKER = Attributes.Key.create("is a broker");
    private static final int TLS_HANDSHAKE = 0x16;

    private final VoterTls tls;
    private final GrpcTlsConfig config;

    RaftPortAuthenticator(VoterTls tls) {
        this.tls = tls;
        GrpcTlsConfig.Builder builder = GrpcTlsConfig.newBuilder()
                .setKeyManager(tls.keyManager())
                .setTrustManager(tls.trustManager())
                .setMutualTls(true)
                .setSslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
                .setProtocols(tls.versions());
        if (!tls.suites().isEmpty()) {
            // BoringSSL cannot leave out a suite of TLS 1.3.
            builder.setSslProvider(SslProvider.JDK).setCipherSuites(tls.suites());
        }
        this.config = builder.build();
    }

    /** Installs this authenticator ahead of the other interceptors. */
    void install(Parameters parameters, GrpcServices.Customizer inner, RaftConnectionLimiter admission) {
        if (tls.dialsTls()) {
            GrpcConfigKeys.TLS.setConf(parameters, config);
        }
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) -> inner.customize(builder, types)
                        .protocolNegotiator(admission.wrap(new TlsOrPlaintextNegotiator()))
                        .addTransportFilter(this)
                        .intercept(this));
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return session == null
                ? connection
                : connection.toBuilder().set(IS_BROKER, tls.isBroker(session)).build();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Boolean isBroker = call.getAttributes().get(IS_BROKER);
        if (RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
                        call.getMethodDescriptor().getServiceName())
                && (isBroker == null ? tls.admitsPlaintext() : isBroker)) {
            return next.startCall(call, headers);
        }
        call.close(
                Status.PERMISSION_DENIED.withDescription("this port serves Raft to brokers with their certificates"),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /**
     * Closes the connection once its certificate is no longer valid or plaintext is no longer allowed, because streams
     * can outlive both.
     */
    private void closeWhenLapsed(Channel connection) {
        Runnable check = () -> {
            SslHandler handler = connection.pipeline().get(SslHandler.class);
            boolean isAdmitted = handler == null
                    ? tls.admitsPlaintext()
                    : (!handler.handshakeFuture().isDone()
                            || tls.isBroker(handler.engine().getSession()));
            if (!isAdmitted) {
                // Below gRPC, which would wait for the open streams.
                connection.pipeline().firstContext().close();
            }
        };
        Future<?> checks = connection.eventLoop().scheduleWithFixedDelay(check, 3, 1, TimeUnit.SECONDS);
        connection.closeFuture().addListener(closed -> checks.cancel(false));
    }

    private final class TlsOrPlaintextNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
        private final SslContext encryption = GrpcUtil.buildSslContextForServer(config);

        TlsOrPlaintextNegotiator() {
            // A resumed session has the certificate of the first one, which may have been renewed since.
            encryption.sessionContext().setSessionTimeout(1);
        }

        @Override
        public AsciiString scheme() {
            return AsciiString.of("https");
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new ByteToMessageDecoder() {
                @Override
                protected void decode(ChannelHandlerContext context, ByteBuf first, List<Object> unused) {
                    var negotiator = first.getByte(first.readerIndex()) == TLS_HANDSHAKE
                            ? InternalProtocolNegotiators.serverTls(encryption)
                            : InternalProtocolNegotiators.serverPlaintext();
                    closeWhenLapsed(context.channel());
                    context.pipeline().addAfter(context.name(), null, negotiator.newHandler(grpc));
                    context.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
                    context.pipeline().remove(this);
                }
            };
        }

        @Override
        public void close() {}
    }
}
