package io.lograft.client.transport;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.ClientTls;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.TlsFiles;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** The TLS settings of the SDK's gRPC channels, and the authentication and other headers of its calls. */
public final class ClientChannelSecurity {
    private final Optional<ClientTls> files;
    private final Optional<SslContext> tls;
    private final Supplier<Map<String, String>> headers;
    private final Optional<Path> tunnel;
    private final boolean isDelegated;
    private final PasswordChangeGrace passwordGrace = new PasswordChangeGrace(ClientLoop::nowMs);

    /** Plaintext where {@code tls} is empty. */
    public ClientChannelSecurity(
            Optional<ClientTls> tls, Map<String, Supplier<String>> headers, Optional<Path> tunnel) {
        this(tls, () -> valuesOf(headers), tunnel, false);
    }

    private ClientChannelSecurity(
            Optional<ClientTls> tls,
            Supplier<Map<String, String>> headers,
            Optional<Path> tunnel,
            boolean isDelegated) {
        this.tunnel = tunnel;
        this.files = tls;
        this.tls = tls.map(ClientChannelSecurity::context);
        this.headers = headers;
        this.isDelegated = isDelegated;
    }

    /** Returns the settings of a proxy's client that shares another's connections, and names its caller in headers. */
    public static ClientChannelSecurity delegated(Supplier<Map<String, String>> headers) {
        return new ClientChannelSecurity(Optional.empty(), headers, Optional.empty(), true);
    }

    /** Returns the current values of these headers. */
    public static Map<String, String> valuesOf(Map<String, Supplier<String>> headers) {
        Map<String, String> values = new HashMap<>();
        headers.forEach((name, value) -> values.put(name, value.get()));
        return values;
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
        return channel;
    }

    PasswordChangeGrace passwordGrace() {
        return passwordGrace;
    }

    boolean isDelegated() {
        return isDelegated;
    }

    /** Returns the current values of the headers. */
    Map<String, String> headers() {
        return headers.get();
    }

    /** Returns the certificate that a new connection would show. */
    Optional<Certificate> certificate() {
        return files.flatMap(own -> own.content().get().own()).map(TlsFiles.Own::certificate);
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
}
