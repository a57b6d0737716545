package io.lograft.client;

import io.lograft.client.tls.ClientTls;
import io.lograft.client.tls.KeyStores;
import io.lograft.client.tls.SecretFile;
import io.lograft.client.tls.TlsFiles;
import io.lograft.client.transport.ClientChannelSecurity;
import io.lograft.model.ErrorCode;
import io.lograft.wire.CallHeaders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A client's TLS and authentication settings: the certificate authorities that it trusts, and its identity.
 *
 * <pre>{@code
 * Credentials alice = Credentials.of(Path.of("security/users/alice")).withClientId("billing");
 * try (Lograft cluster = Lograft.connect(LograftOptions.of("host1:7400"), alice)) { … }
 * }</pre>
 *
 * <p>Immutable.
 */
public final class Credentials {
    /** The environment variable that names the credentials directory for clients that are given no credentials. */
    public static final String VARIABLE = "LOGRAFT_SECURITY";

    private final Optional<ClientTls> tls;
    private final Map<String, Supplier<String>> headers;
    private final Optional<Path> tunnel;

    private Credentials(Optional<ClientTls> tls, Map<String, Supplier<String>> headers) {
        this(tls, headers, Optional.empty());
    }

    private Credentials(Optional<ClientTls> tls, Map<String, Supplier<String>> headers, Optional<Path> tunnel) {
        this.tunnel = tunnel;
        this.tls = tls;
        this.headers = Map.copyOf(headers);
    }

    /** Returns credentials without TLS or an identity, for an open cluster. */
    public static Credentials none() {
        return new Credentials(Optional.empty(), Map.of());
    }

    /**
     * Returns credentials that send all calls to a Unix domain socket, whatever the bootstrap address. The program
     * behind it authenticates, and forwards each connection to a broker, which relays calls for other brokers.
     */
    public static Credentials ofTunnel(Path socket) {
        return new Credentials(Optional.empty(), Map.of(), Optional.of(socket));
    }

    /**
     * Loads the credentials from the directory that {@link #VARIABLE} names, or returns {@link #none()} if it is not
     * set.
     */
    public static Credentials fromEnvironment() {
        String named = System.getenv().getOrDefault(VARIABLE, "");
        return named.isBlank() ? none() : of(Path.of(named));
    }

    /**
     * Loads TLS credentials from a directory as {@code lograft security} writes it. It has {@code ca.crt}, and for
     * authentication either {@code tls.crt} and {@code tls.key}, or {@code user} and {@code password}, or
     * {@code token}. Renewed files take effect without a restart, also for open streams.
     *
     * @throws LograftException with INVALID_CONFIG if the files cannot be used
     */
    public static Credentials of(Path directory) {
        try {
            if (!Files.isDirectory(directory)) {
                throw new IOException(directory
                        + " is not a directory with a client's files, such as \"lograft security init\" creates");
            }
            Credentials trusting =
                    new Credentials(Optional.of(ClientTls.of(new TlsFiles(directory, content -> {}))), Map.of());
            if (Files.exists(directory.resolve(SecretFile.TOKEN))) {
                return trusting.withToken(new SecretFile(directory.resolve(SecretFile.TOKEN)));
            }
            if (Files.exists(directory.resolve(SecretFile.PASSWORD))) {
                return trusting.withBasic(
                        new SecretFile(directory.resolve(SecretFile.USER)).get(),
                        new SecretFile(directory.resolve(SecretFile.PASSWORD)));
            }
            return trusting;
        } catch (IOException unusable) {
            throw new LograftException(ErrorCode.INVALID_CONFIG, unusable.getMessage());
        }
    }

    /**
     * Returns TLS credentials that trust the certificates of a key store, such as a loaded JKS or PKCS#12 file.
     *
     * @param trustStore null for the authorities that the JVM trusts
     * @throws LograftException with INVALID_CONFIG if it has no certificate
     */
    public static Credentials trusting(KeyStore trustStore) {
        try {
            TlsFiles.Content content = KeyStores.trusting(trustStore);
            return new Credentials(Optional.of(new ClientTls(() -> content, true)), Map.of());
        } catch (IOException unusable) {
            throw new LograftException(ErrorCode.INVALID_CONFIG, unusable.getMessage());
        }
    }

    /**
     * Returns a copy that authenticates with the first private key of a key store and its certificate. Throws
     * IllegalStateException without TLS.
     *
     * @throws LograftException with INVALID_CONFIG if there is no such key, or the password is wrong
     */
    public Credentials withKey(KeyStore keyStore, char[] keyPassword) {
        try {
            return new Credentials(Optional.of(neededTls().showing(KeyStores.own(keyStore, keyPassword))), headers);
        } catch (IOException unusable) {
            throw new LograftException(ErrorCode.INVALID_CONFIG, unusable.getMessage());
        }
    }

    /**
     * Returns a copy without host name verification. Any holder of a server certificate from the trusted authorities
     * can then pose as a broker. Throws IllegalStateException without TLS.
     */
    public Credentials withoutHostCheck() {
        return new Credentials(Optional.of(new ClientTls(neededTls().content(), false)), headers);
    }

    private ClientTls neededTls() {
        return tls.orElseThrow(
                () -> new IllegalStateException("this needs TLS: begin with Credentials.trusting(store)"));
    }

    /**
     * Returns a copy that authenticates with a password, which takes precedence over a certificate. Throws
     * IllegalStateException without TLS.
     */
    public Credentials withPassword(String user, String password) {
        return withBasic(user, () -> password);
    }

    /**
     * Returns a copy that authenticates with a JSON Web Token. Throws IllegalStateException without TLS.
     *
     * @param token invoked for each call, and once a second for open streams, which continue with a new token. It runs
     *     on the client's network thread, so it must neither block nor throw.
     */
    public Credentials withToken(Supplier<String> token) {
        return withSecret(() -> "Bearer " + token.get());
    }

    /** Returns a copy with the client id that quotas apply to. It must be printable ASCII. */
    public Credentials withClientId(String clientId) {
        return withHeader(CallHeaders.CLIENT_ID.name(), clientId);
    }

    /** Returns a copy that adds a header to every call, for example for a proxy. The value must be printable ASCII. */
    public Credentials withHeader(String name, String value) {
        if (!value.matches("[ -~]*")) {
            throw new IllegalArgumentException("the value of " + name + " is not printable ASCII");
        }
        return with(CallHeaders.key(name).name(), () -> value);
    }

    /** Returns a copy that adds these headers to every call, as {@link #withHeader} adds one. */
    public Credentials withHeaders(Map<String, String> values) {
        Credentials copy = this;
        for (Map.Entry<String, String> header : values.entrySet()) {
            copy = copy.withHeader(header.getKey(), header.getValue());
        }
        return copy;
    }

    private Credentials withBasic(String user, Supplier<String> password) {
        return withSecret(() -> "Basic "
                + Base64.getEncoder().encodeToString((user + ":" + password.get()).getBytes(StandardCharsets.UTF_8)));
    }

    private Credentials withSecret(Supplier<String> authorization) {
        if (tls.isEmpty()) {
            throw new IllegalStateException("passwords and tokens need TLS: begin with Credentials.of(directory)");
        }
        return with(CallHeaders.AUTHORIZATION.name(), authorization);
    }

    private Credentials with(String name, Supplier<String> value) {
        Map<String, Supplier<String>> more = new HashMap<>(headers);
        more.put(name, value);
        return new Credentials(tls, more, tunnel);
    }

    Map<String, String> headerValues() {
        return ClientChannelSecurity.valuesOf(headers);
    }

    ClientChannelSecurity forChannels() {
        return new ClientChannelSecurity(tls, headers, tunnel);
    }
}
