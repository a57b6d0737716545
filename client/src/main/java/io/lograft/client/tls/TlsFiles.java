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
 * The certificates and the key in a directory, as they were when they last made sense. Renewal writes one file after
 * the other, so in between a key may belong to no certificate. Safe for use by several threads.
 */
public final class TlsFiles {
    public static final String AUTHORITIES = "ca.crt";
    /** Further authorities, whose certificates are never a broker's. */
    public static final String CLIENT_AUTHORITIES = "clients-ca.crt";
    /** With .crt and .key; as a TLS secret of Kubernetes names its files. */
    public static final String OWN = "tls";
    /** In the place of {@link #OWN} in the directory of the authority. */
    public static final String ADMIN = "admin";

    /** A key with its certificate, and those of intermediate authorities behind it. */
    public record Own(List<X509Certificate> chain, PrivateKey key) {
        public X509Certificate certificate() {
            return chain.get(0);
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
     * Reloads the files if any has changed; true then. Their texts are compared, as times of files miss a swapped link
     * and a copy that keeps them.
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

    /** {@link #OWN} or {@link #ADMIN}. */
    public static String ownName(Path directory) {
        return Files.exists(directory.resolve(OWN + ".crt")) ? OWN : ADMIN;
    }

    /** A pair of files. */
    public static Own read(Path certificate, Path key) throws IOException {
        List<X509Certificate> chain = Pem.certificates(certificate);
        return new Own(chain, Pem.key(key, chain.get(0)));
    }
}
