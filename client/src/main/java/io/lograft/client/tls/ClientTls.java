package io.lograft.client.tls;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's TLS configuration: its certificate, its trusted authorities, and whether it verifies host names.
 *
 * @param content called at each handshake
 * @param checksHost false to accept a trusted certificate that does not name the host that was dialled
 */
public record ClientTls(Supplier<TlsFiles.Content> content, boolean checksHost) {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    /** Returns a configuration that reloads the files when they change. */
    public static ClientTls of(TlsFiles files) {
        return new ClientTls(() -> newest(files), true);
    }

    private static TlsFiles.Content newest(TlsFiles files) {
        try {
            files.reload();
        } catch (IOException unusable) {
            LOG.warn("keeping the previous certificates: {}", unusable.getMessage());
        }
        return files.content();
    }

    /** Returns a copy that presents this client certificate. */
    public ClientTls showing(TlsFiles.Own own) {
        return new ClientTls(
                () -> new TlsFiles.Content(content.get().authorities(), Optional.empty(), Optional.of(own)),
                checksHost);
    }

    /** Returns the trust manager that verifies brokers' certificates. */
    public LiveTrust trust() {
        return checksHost ? new LiveTrust(content) : LiveTrust.ofAnyHost(content);
    }
}
