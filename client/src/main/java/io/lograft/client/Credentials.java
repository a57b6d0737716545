package io.lograft.client;

import io.lograft.client.tls.ClientTls;
import io.lograft.client.tls.KeyStores;
import io.lograft.client.tls.SecretFile;
import io.lograft.client.tls.TlsFiles;
import io.lograft.client.transport.ChannelSecurity;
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
 * The authorities that a client trusts, and its own identity.
 *
 * <pre>{@code
 * Credentials alice = Credentials.of(Path.of("security/users/alice")).withClientId("billing");
 * try (Lograft cluster = Lograft.connect(LograftOptions.of("host1:7400"), alice)) { … }
 * }</pre>
 *
 * <p>Immutable.
 */
public final class Credentials {
    /** The variable of the environment that names the directory, for clients that are given no credentials. */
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

    /** No TLS and no identity, for an open cluster. */
    public static Credentials none() {
        return new Credentials(Optional.empty(), Map.of());
    }

    /**
     * Sends all calls to a Unix domain socket, whatever the bootstrap address. The program behind it signs in, and carries
     * each connection to a broker, which relays the calls that are for other brokers.
     */
    public static Credentials ofTunnel(Path socket) {
        return new Credentials(Optional.empty(), Map.of(), Optional.of(socket));
    }

    /** The credentials in the directory that {@link #VARIABLE} names, or none. */
    public static Credentials fromEnvironment() {
        String named = System.getenv().getOrDefault(VARIABLE, "");
        return named.isBlank() ? none() : of(Path.of(named));
    }

    /**
     * TLS with the files of a directory, as {@code lograft security} writes them: {@code ca.crt}, and to sign in either
     * {@code tls.crt} and {@code tls.key}, or {@code user} and {@code password}, or {@code token}. Files that are
     * renewed count without a restart.
     *
     * @throws LograftException with INVALID_CONFIG where they cannot be used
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
     * TLS that trusts the certificates of a key store, such as a JKS or PKCS#12 file that was loaded.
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
     * Signs in by the first private key of a key store, and its certificate. Throws IllegalStateException without TLS.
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
     * Accepts a trusted certificate that does not name the broker's host. Any holder of a server certificate of these
     * authorities can then pose as a broker. Throws IllegalStateException without TLS.
     */
    public Credentials withoutHostCheck() {
        return new Credentials(Optional.of(new ClientTls(neededTls().content(), false)), headers);
    }

    private ClientTls neededTls() {
        return tls.orElseThrow(
                () -> new IllegalStateException("this needs TLS: begin with Credentials.trusting(store)"));
    }

    /** Signs in by password, which counts before a certificate. Throws IllegalStateException without TLS. */
    public Credentials withPassword(String user, String password) {
        return withBasic(user, () -> password);
    }

    /**
     * Signs in by a JSON Web Token. Throws IllegalStateException without TLS.
     *
     * @param token asked for each call on the client's own thread, so it must neither block nor throw
     */
    public Credentials withToken(Supplier<String> token) {
        return withSecret(() -> "Bearer " + token.get());
    }

    /** The name that quotas know this client by; printable ASCII. */
    public Credentials withClientId(String clientId) {
        return withHeader(CallHeaders.CLIENT_ID.name(), clientId);
    }

    /** One more header of every call, such as one that a proxy wants; printable ASCII. */
    public Credentials withHeader(String name, String value) {
        if (!value.matches("[ -~]*")) {
            throw new IllegalArgumentException("the value of " + name + " is not printable ASCII");
        }
        return with(CallHeaders.key(name).name(), () -> value);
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

    ChannelSecurity forChannels() {
        return new ChannelSecurity(tls, headers, tunnel);
    }
}
