package io.lograft.client.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Judges each handshake of an engine by the newest authorities. Safe for use by several threads. */
public final class LiveTrust extends X509ExtendedTrustManager {
    /** How a server treats the certificates of its clients. */
    public interface Clients {
        /** Throws to end the handshake. */
        void check(List<X509Certificate> chain) throws CertificateException;

        /**
         * Told to clients. None by default, as OpenSSL would go on telling the first ones after a new authority came.
         */
        default List<X509Certificate> issuers() {
            return List.of();
        }
    }

    private final Supplier<TlsFiles.Content> files;
    private final Clients clients;
    private final boolean checksHost;

    /** Takes the clients that the same authorities vouch for. */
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
