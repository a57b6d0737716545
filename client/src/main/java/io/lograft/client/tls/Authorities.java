package io.lograft.client.tls;

import io.lograft.model.HostAlias;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The trusted certificate authorities of one PEM file or trust store. The JDK validates certificate chains, and this
 * class turns its errors into clear messages. Immutable.
 */
public final class Authorities {
    /** The key exchange as the JDK names it for TLS 1.3. */
    private static final String ANY_EXCHANGE = "UNKNOWN";

    private final List<X509Certificate> trusted;
    private final X509ExtendedTrustManager trustManager;

    Authorities(Path file) throws IOException {
        this(Pem.certificates(file), file.toString());
    }

    /** Trusts these certificates. {@code name} is used in error messages. */
    Authorities(List<X509Certificate> certificates, String name) throws IOException {
        trusted = List.copyOf(certificates);
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate certificate : trusted) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            trustManager = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException unusable) {
            throw new IOException(name + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    public List<X509Certificate> certificates() {
        return trusted;
    }

    /** Returns the authority that a chain names as its issuer, without verifying any signature. */
    public Optional<X509Certificate> namedBy(List<X509Certificate> chain) {
        return trusted.stream()
                .filter(authority -> chain.stream()
                        .anyMatch(each -> each.getIssuerX500Principal().equals(authority.getSubjectX500Principal())))
                .findFirst();
    }

    /** The authority whose own key has signed this certificate. */
    public Optional<X509Certificate> signerOf(X509Certificate certificate) {
        return trusted.stream()
                .filter(authority -> hasSigned(authority, certificate))
                .findFirst();
    }

    private static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
        if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    /** Throws unless this is a valid client certificate chain. */
    public void checkClient(List<X509Certificate> chain) throws CertificateException {
        try {
            trustManager.checkClientTrusted(chain.toArray(X509Certificate[]::new), ANY_EXCHANGE);
        } catch (CertificateException refused) {
            throw explain(chain, refused);
        }
    }

    /** Throws unless this is a valid server certificate chain. The host name is not checked. */
    public void checkServer(List<X509Certificate> chain) throws CertificateException {
        try {
            trustManager.checkServerTrusted(chain.toArray(X509Certificate[]::new), ANY_EXCHANGE);
        } catch (CertificateException refused) {
            throw explain(chain, refused);
        }
    }

    /** Throws unless this is a valid server certificate chain for the engine's peer host. */
    void checkServer(X509Certificate[] chain, String exchange, SSLEngine engine) throws CertificateException {
        try {
            trustManager.checkServerTrusted(chain, exchange, engine);
        } catch (CertificateException refused) {
            checkServer(List.of(chain));
            String host = HostAlias.host(String.valueOf(engine.getPeerHost()));
            if (host.contains("_") && Certificates.hosts(chain[0]).stream().anyMatch(host::equalsIgnoreCase)) {
                return;
            }
            throw new CertificateException(
                    Certificates.title(chain[0]) + " is for the hosts "
                            + String.join(", ", Certificates.hosts(chain[0])) + ", not for " + host,
                    refused);
        }
    }

    private CertificateException explain(List<X509Certificate> chain, CertificateException refused)
            throws CertificateException {
        Certificates.checkDates(chain, Instant.now());
        String why = namedBy(chain).isEmpty()
                ? " is from a CA that is not trusted here, "
                        + chain.getLast().getIssuerX500Principal().getName()
                : " is refused: " + refused.getMessage();
        return new CertificateException(Certificates.title(chain.getFirst()) + why, refused);
    }
}
