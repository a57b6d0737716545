package io.lograft.client.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A TLS trust manager that verifies each {@code SSLEngine} handshake against the newest certificate authorities, so
 * that they can change without a restart. Thread-safe.
 */
public final class LiveTrust extends X509ExtendedTrustManager {
    /** A server's check of client certificates. */
    public interface Clients {
        /** Throws to end the handshake. */
        void check(List<X509Certificate> chain) throws CertificateException;

        /**
         * Returns the issuers to announce to clients. Empty by default, because OpenSSL would keep announcing the first
         * list after a CA is added.
         */
        default List<X509Certificate> issuers() {
            return List.of();
        }
    }

    private final Supplier<TlsFiles.Content> files;
    private final Clients clients;
    private final boolean checksHost;

    /** Creates a trust manager that verifies clients against the same authorities as servers. */
    public LiveTrust(Supplier<TlsFiles.Content> files) {
        this(files, chain -> files.get().authorities().checkClient(chain));
    }

    public LiveTrust(Supplier<TlsFiles.Content> files, Clients clients) {
        this(files, clients, true);
    }

    private LiveTrust(Supplier<TlsFiles.Content> files, Clients clients, boolean checksHost) {
        this.files = files;
        this.clients = clients;
        this.checksHost = checksHost;
    }

    /** Accepts a server whose certificate is trusted, whichever hosts it names. */
    static LiveTrust ofAnyHost(Supplier<TlsFiles.Content> files) {
        return new LiveTrust(files, chain -> files.get().authorities().checkClient(chain), false);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        TlsFiles.Content content = files.get();
        OptionalInt broker = Certificates.brokerId(chain[0]);
        // A broker calls itself at its listener, whose address its certificate need not name.
        boolean isItself = broker.isPresent()
                && content.own()
                        .filter(own -> Certificates.brokerId(own.certificate()).equals(broker))
                        .isPresent();
        if (isItself || !checksHost) {
            content.authorities().checkServer(List.of(chain));
        } else {
            content.authorities().checkServer(chain, exchange, engine);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, exchange);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        throw new CertificateException("the host of a server is checked for an SSLEngine only");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, SSLEngine engine)
            throws CertificateException {
        clients.check(List.of(chain));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange, Socket socket)
            throws CertificateException {
        clients.check(List.of(chain));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String exchange) throws CertificateException {
        clients.check(List.of(chain));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return clients.issuers().toArray(X509Certificate[]::new);
    }
}
