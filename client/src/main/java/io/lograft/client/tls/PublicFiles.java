package io.lograft.client.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Loads and reloads a broker's optional {@code public.crt} and {@code public.key}, which it presents to clients and
 * browsers. It keeps the last matching pair. Thread-safe.
 */
public final class PublicFiles {
    public static final String CERTIFICATE = "public.crt";
    public static final String KEY = "public.key";

    private final Path directory;
    private List<String> texts = List.of();
    private volatile Optional<TlsFiles.Own> pair = Optional.empty();

    /** Reads the files; throws if they exist and cannot be used. */
    public PublicFiles(Path directory) throws IOException {
        this.directory = directory;
        reload();
    }

    /** Returns the certificate and its key, or empty if the files do not exist. */
    public Optional<TlsFiles.Own> pair() {
        return pair;
    }

    /**
     * Reloads the files, and returns true if they were changed, created or deleted.
     *
     * @throws IOException if they cannot be used; the former pair stays
     */
    public synchronized boolean reload() throws IOException {
        Path certificate = directory.resolve(CERTIFICATE);
        Path key = directory.resolve(KEY);
        boolean isPresent = Files.exists(certificate) || Files.exists(key);
        List<String> now = isPresent ? List.of(Pem.text(certificate), Pem.text(key)) : List.of();
        if (now.equals(texts)) {
            return false;
        }
        Optional<TlsFiles.Own> read = isPresent ? Optional.of(TlsFiles.read(certificate, key)) : Optional.empty();
        if (read.filter(own -> Certificates.hosts(own.certificate()).isEmpty()).isPresent()) {
            throw new IOException(certificate + " names no host among its subject alternative names");
        }
        texts = now;
        pair = read;
        return true;
    }
}
