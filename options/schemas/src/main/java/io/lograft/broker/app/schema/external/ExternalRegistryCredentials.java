package io.lograft.broker.app.schema.external;

import io.lograft.client.tls.Pem;
import io.lograft.client.tls.SecretFile;
import io.lograft.client.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * Reads the TLS certificates, and the token or password, with which a broker calls an external schema registry. They
 * are optional files in one directory, named as for the CLI's {@code --security} option. Requests are rare, so the
 * files are read for each request, and renewing a file needs no restart.
 */
record ExternalRegistryCredentials(Path directory) {
    private static final char[] NO_PASSWORD = new char[0];

    static String basic(String userInfo) {
        return "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(StandardCharsets.UTF_8));
    }

    /** The value of the Authorization header. */
    Optional<String> authorization() throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory);
        }
        if (has(SecretFile.TOKEN)) {
            return Optional.of("Bearer " + secret(SecretFile.TOKEN));
        }
        return has(SecretFile.USER) || has(SecretFile.PASSWORD)
                ? Optional.of(basic(secret(SecretFile.USER) + ":" + secret(SecretFile.PASSWORD)))
                : Optional.empty();
    }

    /** Without ca.crt, the authorities of the JDK are trusted. */
    SSLSocketFactory sockets() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(has(TlsFiles.OWN + ".crt") ? keys() : null, has(TlsFiles.AUTHORITIES) ? trust() : null, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException unusable) {
            throw new IOException(
                    "the certificates in " + directory + " are unusable: " + unusable.getMessage(), unusable);
        }
    }

    private KeyManager[] keys() throws IOException, GeneralSecurityException {
        TlsFiles.Own own =
                TlsFiles.read(directory.resolve(TlsFiles.OWN + ".crt"), directory.resolve(TlsFiles.OWN + ".key"));
        KeyStore store = emptyStore();
        store.setKeyEntry(TlsFiles.OWN, own.key(), NO_PASSWORD, own.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    private TrustManager[] trust() throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        for (X509Certificate authority : Pem.certificates(directory.resolve(TlsFiles.AUTHORITIES))) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }

    private boolean has(String name) {
        return Files.exists(directory.resolve(name));
    }

    private String secret(String name) throws IOException {
        return SecretFile.read(directory.resolve(name));
    }
}
