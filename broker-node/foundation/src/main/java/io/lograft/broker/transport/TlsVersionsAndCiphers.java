package io.lograft.broker.transport;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * The TLS versions and cipher suites of a broker's listeners. An operator can only narrow them.
 *
 * @param suites empty for all that HTTP/2 allows
 */
public record TlsVersionsAndCiphers(List<String> versions, List<String> suites) {
    /** Parses a list of TLS versions. Throws IllegalArgumentException if none is supported. */
    public static List<String> versionsIn(String text) {
        return among(List.of("TLSv1.3", "TLSv1.2"), text);
    }

    /** Parses a list of cipher suites. Throws IllegalArgumentException if none is supported. */
    public static List<String> suitesIn(String text) {
        return among(Http2SecurityUtil.CIPHERS, text);
    }

    private static List<String> among(List<String> served, String text) {
        List<String> chosen = Stream.of(text.split(","))
                .flatMap(name -> served.stream().filter(name.strip()::equalsIgnoreCase))
                .distinct()
                .toList();
        if (chosen.isEmpty()) {
            throw new IllegalArgumentException("it must have one of " + String.join(", ", served));
        }
        return chosen;
    }

    /**
     * Returns false if the configured TLS versions and cipher suites allow no handshake with a key of this algorithm.
     */
    public boolean fits(String keyAlgorithm) {
        String signature = keyAlgorithm.startsWith("RSA") ? "_RSA_" : "_ECDSA_";
        return suites.isEmpty()
                || suites.stream()
                        .anyMatch(suite -> suite.contains("_WITH_")
                                ? (versions.contains("TLSv1.2") && suite.contains(signature))
                                : versions.contains("TLSv1.3"));
    }

    /** BoringSSL cannot leave out a suite of TLS 1.3, so chosen suites need the JDK. */
    SslContext build(SslContextBuilder server) throws SSLException {
        server.protocols(versions)
                .ciphers(suites.isEmpty() ? Http2SecurityUtil.CIPHERS : suites, SupportedCipherSuiteFilter.INSTANCE);
        return (suites.isEmpty() ? server : server.sslProvider(SslProvider.JDK)).build();
    }

    SslContext buildForGrpc(SslContextBuilder server) throws SSLException {
        return build(
                suites.isEmpty()
                        ? GrpcSslContexts.configure(server)
                        : GrpcSslContexts.configure(server, SslProvider.JDK));
    }
}
