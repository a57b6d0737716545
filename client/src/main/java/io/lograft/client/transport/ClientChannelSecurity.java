package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.ClientTls;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.TlsFiles;
import io.lograft.wire.CallHeaders;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Configures TLS on the SDK's gRPC channels, and adds authentication and other headers to its calls. */
public final class ClientChannelSecurity implements ClientInterceptor {
    private final Optional<SslContext> tls;
    private final Map<String, Supplier<String>> headers;
    private final Optional<Path> tunnel;

    /** Plaintext where {@code tls} is empty. */
    public ClientChannelSecurity(
            Optional<ClientTls> tls, Map<String, Supplier<String>> headers, Optional<Path> tunnel) {
        this.tunnel = tunnel;
        this.tls = tls.map(ClientChannelSecurity::context);
        this.headers = headers;
    }

    /** Returns a TLS context for gRPC channels that uses the files' current certificates at each handshake. */
    public static SslContext context(Supplier<TlsFiles.Content> files) {
        return context(new ClientTls(files, true));
    }

    private static SslContext context(ClientTls tls) {
        try {
            return GrpcSslContexts.forClient()
                    .keyManager(new LiveKeys(tls.content()))
                    .trustManager(tls.trust())
                    .build();
        } catch (SSLException unsupported) {
            throw new IllegalStateException("this JVM cannot speak TLS", unsupported);
        }
    }

    /** The Unix domain socket that all connections go to, if there is one. */
    Optional<Path> tunnel() {
        return tunnel;
    }

    boolean isEncrypted() {
        return tls.isPresent();
    }

    NettyChannelBuilder applyTo(NettyChannelBuilder channel) {
        tls.ifPresentOrElse(channel::sslContext, channel::usePlaintext);
        return headers.isEmpty() ? channel : channel.intercept(this);
    }

    /** Why a connection failed, in words that name the remedy where TLS is the cause. */
    static String reason(Throwable cause) {
        if (cause instanceof NotSslRecordException || cause.getCause() instanceof NotSslRecordException) {
            return "the broker speaks no TLS: its cluster is open, so remove --security and LOGRAFT_SECURITY";
        }
        return Certificates.complaint(cause).orElse(cause.getMessage());
    }

    /** Returns true if a connection failed because the TLS settings of the client and the broker do not fit. */
    static boolean isTlsMismatch(Throwable cause) {
        return Stream.of(cause, cause.getCause())
                .anyMatch(failure -> failure instanceof SSLException
                        && !(failure instanceof SslHandshakeTimeoutException)
                        && !(failure instanceof SslClosedEngineException));
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(ClientCall.Listener<R> listener, io.grpc.Metadata sent) {
                headers.forEach((name, value) -> sent.put(CallHeaders.key(name), value.get()));
                super.start(listener, sent);
            }
        };
    }
}
