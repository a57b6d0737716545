package io.lograft.broker.transport;

import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.TlsFiles;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Chooses between the broker's cluster certificate and its public one in each TLS handshake, by the host name that the
 * client requests (SNI). Thread-safe.
 */
final class SniCertificateSelector extends X509ExtendedKeyManager {
    private static final String PUBLIC_ALIAS = "public-";

    /** Which certificate to use for a host that both cover. */
    enum Preference {
        /** For gRPC, where brokers and the SDK trust {@code ca.crt} alone. */
        OWN,
        PUBLIC
    }

    private final BrokerCertificates certificates;
    private final Preference preference;
    private final LiveKeys ownKeys;
    private final LiveKeys publicKeys;

    SniCertificateSelector(BrokerCertificates certificates, Preference preference) {
        this.certificates = certificates;
        this.preference = preference;
        ownKeys = new LiveKeys(certificates::content);
        publicKeys = new LiveKeys(() -> {
            TlsFiles.Content now = certificates.content();
            return new TlsFiles.Content(
                    now.authorities(),
                    now.clientAuthorities(),
                    certificates.publicPair().or(now::own));
        });
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return certificates
                        .publicPair()
                        .filter(pair -> isShown(pair.certificate(), dialledHost(engine)))
                        .isPresent()
                ? PUBLIC_ALIAS + publicKeys.chooseEngineServerAlias(keyType, issuers, engine)
                : ownKeys.chooseEngineServerAlias(keyType, issuers, engine);
    }

    private boolean isShown(X509Certificate publicOne, Optional<String> host) {
        if (host.isEmpty()) {
            // No client sends an IP address, and Java's clients send no name without a dot.
            return preference == Preference.PUBLIC
                    && Certificates.hosts(publicOne).stream().anyMatch(name -> name.matches("[0-9.]+|[^.]+"));
        }
        X509Certificate own = certificates.content().own().orElseThrow().certificate();
        return Certificates.isFor(publicOne, host.get())
                && (preference == Preference.PUBLIC || !Certificates.isFor(own, host.get()));
    }

    private static Optional<String> dialledHost(SSLEngine engine) {
        return engine.getHandshakeSession() instanceof ExtendedSSLSession session
                ? session.getRequestedServerNames().stream()
                        .filter(SNIHostName.class::isInstance)
                        .map(name -> ((SNIHostName) name).getAsciiName())
                        .findFirst()
                : Optional.empty();
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return keysOf(alias).getCertificateChain(alias.replace(PUBLIC_ALIAS, ""));
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return keysOf(alias).getPrivateKey(alias.replace(PUBLIC_ALIAS, ""));
    }

    private LiveKeys keysOf(String alias) {
        return alias.startsWith(PUBLIC_ALIAS) ? publicKeys : ownKeys;
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return ownKeys.chooseServerAlias(keyType, issuers, socket);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return ownKeys.getServerAliases(keyType, issuers);
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return ownKeys.chooseClientAlias(keyTypes, issuers, socket);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return ownKeys.getClientAliases(keyType, issuers);
    }
}
