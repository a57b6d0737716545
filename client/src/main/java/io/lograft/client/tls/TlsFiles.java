package io.lograft.client.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Loads and reloads the TLS certificates and the key in a directory. It keeps the last valid set, because a renewal
 * writes the files one by one, and in between the key may not match the certificate. Thread-safe.
 */
public final class TlsFiles {
    public static final String AUTHORITIES = "ca.crt";
    /** Further authorities, whose certificates are never a broker's. */
    public static final String CLIENT_AUTHORITIES = "clients-ca.crt";
    /** The base name of the .crt and .key files, as in a Kubernetes TLS secret. */
    public static final String OWN = "tls";
    /** The base name that replaces {@link #OWN} in the CA's directory. */
    public static final String ADMIN = "admin";

    /** A private key with its certificate, followed by any intermediate certificates. */
    public record Own(List<X509Certificate> chain, PrivateKey key) {
        public X509Certificate certificate() {
            return chain.getFirst();
        }

        @Override
        public String toString() {
            return Certificates.title(certificate());
        }
    }

    /** The content of the files at one time. */
    public record Content(Authorities authorities, Optional<Authorities> clientAuthorities, Optional<Own> own) {}

    /** A further check that the files must pass to be used. */
    public interface Demand {
        void check(Content content) throws CertificateException;
    }

    private final Path directory;
    private final Demand demand;
    private List<String> texts = List.of();
    private volatile Content content;

    /** Reads the files. */
    public TlsFiles(Path directory, Demand demand) throws IOException {
        this.directory = directory;
        this.demand = demand;
        reload();
    }

    public Content content() {
        return content;
    }

    /**
     * Reloads the files, and returns true if any has changed. It compares their contents, because modification times
     * miss a swapped symlink or a copy that preserves them.
     *
     * @throws IOException where they cannot be used; the former content stays
     */
    public synchronized boolean reload() throws IOException {
        String own = ownName(directory);
        Path certificate = directory.resolve(own + ".crt");
        Path key = directory.resolve(own + ".key");
        Path others = directory.resolve(CLIENT_AUTHORITIES);
        List<String> now = new ArrayList<>();
        for (Path file : List.of(directory.resolve(AUTHORITIES), others, certificate, key)) {
            now.add(Files.exists(file) ? Pem.text(file) : "");
        }
        if (now.equals(texts)) {
            return false;
        }
        Content read = new Content(
                new Authorities(directory.resolve(AUTHORITIES)),
                Files.exists(others) ? Optional.of(new Authorities(others)) : Optional.empty(),
                Files.exists(certificate) ? Optional.of(read(certificate, key)) : Optional.empty());
        try {
            demand.check(read);
        } catch (CertificateException unfit) {
            throw new IOException(directory + ": " + unfit.getMessage(), unfit);
        }
        texts = now;
        content = read;
        return true;
    }

    /** Returns the base name of the directory's certificate and key: {@link #OWN} or {@link #ADMIN}. */
    public static String ownName(Path directory) {
        return Files.exists(directory.resolve(OWN + ".crt")) ? OWN : ADMIN;
    }

    /** Reads a certificate chain and its private key. */
    public static Own read(Path certificate, Path key) throws IOException {
        List<X509Certificate> chain = Pem.certificates(certificate);
        return new Own(chain, Pem.key(key, chain.getFirst()));
    }
}
