package io.lograft.client.tls;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a client shows and demands in a handshake.
 *
 * @param content asked at each handshake
 * @param checksHost false to accept a trusted certificate that does not name the host that was dialled
 */
public record ClientTls(Supplier<TlsFiles.Content> content, boolean checksHost) {
    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    /** Follows the files as they are renewed. */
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

    /** The same authorities, with this certificate of its own. */
    public ClientTls showing(TlsFiles.Own own) {
        return new ClientTls(
                () -> new TlsFiles.Content(content.get().authorities(), Optional.empty(), Optional.of(own)),
                checksHost);
    }

    /** Judges the certificates of brokers. */
    public LiveTrust trust() {
        return checksHost ? new LiveTrust(content) : LiveTrust.ofAnyHost(content);
    }
}
