package io.lograft.client.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A TLS key manager that gives each handshake the newest certificate. A handshake fetches the key and the chain
 * separately, so each pair has its own alias and stays available after a renewal. Thread-safe.
 */
public final class LiveKeys extends X509ExtendedKeyManager {
    private final Supplier<TlsFiles.Content> files;
    private TlsFiles.Own newest;
    private TlsFiles.Own former;
    private int generation;

    public LiveKeys(Supplier<TlsFiles.Content> files) {
        this.files = files;
    }

    /** Returns the alias of the newest pair, or null for a client without a certificate. */
    private synchronized String alias() {
        Optional<TlsFiles.Own> own = files.get().own();
        if (own.isPresent() && !own.get().equals(newest)) {
            former = newest;
            newest = own.get();
            generation++;
        }
        return own.isEmpty() ? null : Integer.toString(generation);
    }

    private synchronized TlsFiles.Own pair(String alias) {
        return Integer.toString(generation).equals(alias) ? newest : former;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return pair(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return pair(alias).key();
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return alias();
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return alias();
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return alias();
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return alias();
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return Stream.ofNullable(alias()).toArray(String[]::new);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return Stream.ofNullable(alias()).toArray(String[]::new);
    }
}
