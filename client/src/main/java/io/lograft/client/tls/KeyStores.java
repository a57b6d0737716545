package io.lograft.client.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Takes certificates and keys out of Java's key stores, such as JKS and PKCS#12. An IOException names the cause. */
public final class KeyStores {
    private KeyStores() {}

    /** Trusts the certificates of the store, or the JVM's authorities if it is null. */
    public static TlsFiles.Content trusting(KeyStore store) throws IOException {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            List<X509Certificate> trusted =
                    List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
            if (trusted.isEmpty()) {
                throw new IOException("the trust store has no certificate; PKCS#12 shows none without its password");
            }
            return new TlsFiles.Content(
                    new Authorities(trusted, "the trust store"), Optional.empty(), Optional.empty());
        } catch (GeneralSecurityException unusable) {
            throw new IOException("the trust store cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /** The first private key of the store, with its certificates. */
    public static TlsFiles.Own own(KeyStore store, char[] keyPassword) throws IOException {
        try {
            for (String alias : Collections.list(store.aliases())) {
                if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                    return new TlsFiles.Own(
                            Stream.of(store.getCertificateChain(alias))
                                    .map(X509Certificate.class::cast)
                                    .toList(),
                            (PrivateKey) store.getKey(alias, keyPassword));
                }
            }
        } catch (GeneralSecurityException unusable) {
            throw new IOException("the key of the key store cannot be read: " + unusable.getMessage(), unusable);
        }
        throw new IOException("the key store has no private key");
    }
}
