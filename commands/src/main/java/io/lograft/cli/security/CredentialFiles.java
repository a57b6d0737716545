package io.lograft.cli.security;

import io.lograft.access.Scram;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.SecretFile;
import io.lograft.client.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;

/**
 * Writes the credential directory of one broker or user: certificates, key, password and client settings. Each file is
 * replaced atomically, because running brokers and clients read them. Only the owner may read a file, unless it is a
 * certificate.
 *
 * @param baseName the file name of the certificate and the key, without .crt and .key
 */
public record CredentialFiles(Path directory, String baseName) {
    /** The file that Kafka's Java clients take as it is. */
    public static final String KAFKA_SETTINGS = "client.properties";

    /** Uses the usual names for the certificate and the key. */
    public static CredentialFiles own(Path directory) {
        return new CredentialFiles(directory, TlsFiles.OWN);
    }

    /** Opens a directory that has its files already. */
    public static CredentialFiles in(Path directory) {
        return new CredentialFiles(directory, TlsFiles.ownName(directory));
    }

    Path certificate() {
        return directory.resolve(baseName + ".crt");
    }

    Path key() {
        return directory.resolve(baseName + ".key");
    }

    /** The file whose presence says that the holder of these credentials was removed. */
    Path removalMark() {
        return directory.resolve("removed");
    }

    public void writeTrustedAuthorities(List<X509Certificate> authorities) throws IOException {
        write(directory.resolve(TlsFiles.AUTHORITIES), pem(authorities));
    }

    public void writeKeyAndCertificate(TlsFiles.Own pair) throws IOException {
        write(key(), Pem.block("PRIVATE KEY", pair.key().getEncoded()));
        write(certificate(), pem(pair.chain()));
    }

    void writePassword(String user, String password) throws IOException {
        write(directory.resolve(SecretFile.USER), user + "\n");
        write(directory.resolve(SecretFile.PASSWORD), password + "\n");
    }

    /** Writes the same credentials in the forms of Kafka's Java clients, of librdkafka and of grpcurl. */
    public void writeClientSettings() throws IOException {
        Path authorities = directory.resolve(TlsFiles.AUTHORITIES).toAbsolutePath();
        String kcat = protocol() + "ssl.ca.location=" + authorities + "\n";
        String grpcurl = "-cacert " + authorities;
        if (hasPassword()) {
            kcat += "sasl.username=" + line(SecretFile.USER) + "\nsasl.password=" + line(SecretFile.PASSWORD) + "\n";
        } else {
            kcat += "ssl.certificate.location=" + certificate().toAbsolutePath() + "\nssl.key.location="
                    + key().toAbsolutePath() + "\n";
            grpcurl += " -cert " + certificate().toAbsolutePath() + " -key " + key().toAbsolutePath();
        }
        write(directory.resolve(KAFKA_SETTINGS), kafkaSettings());
        write(directory.resolve("kcat.conf"), kcat);
        write(directory.resolve("grpcurl.options"), grpcurl + "\n");
    }

    /** Returns the properties for Kafka's Java clients. The credentials are inline, so the file can be copied alone. */
    public String kafkaSettings() throws IOException {
        String trust = protocol() + "ssl.truststore.type=PEM\n"
                + property("ssl.truststore.certificates", Pem.text(directory.resolve(TlsFiles.AUTHORITIES)));
        if (hasPassword()) {
            return trust
                    + property(
                            "sasl.jaas.config",
                            "org.apache.kafka.common.security.scram.ScramLoginModule required username="
                                    + quoted(line(SecretFile.USER)) + " password=" + quoted(line(SecretFile.PASSWORD))
                                    + ";");
        }
        if (!Files.exists(certificate())) {
            return trust;
        }
        return trust + "ssl.keystore.type=PEM\n" + property("ssl.keystore.certificate.chain", Pem.text(certificate()))
                + property("ssl.keystore.key", Pem.text(key()));
    }

    private String protocol() {
        return hasPassword()
                ? "security.protocol=SASL_SSL\nsasl.mechanism=" + Scram.SHA_256.mechanism() + "\n"
                : "security.protocol=SSL\n";
    }

    private boolean hasPassword() {
        return Files.exists(directory.resolve(SecretFile.PASSWORD));
    }

    private String line(String file) throws IOException {
        return SecretFile.read(directory.resolve(file));
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Kafka reads its files as ISO 8859-1, so characters outside ASCII are escaped. */
    private static String property(String name, String value) {
        StringBuilder line = new StringBuilder(name).append('=');
        value.strip()
                .chars()
                .forEach(character -> line.append(
                        switch (character) {
                            case '\\' -> "\\\\";
                            case '\n' -> "\\n";
                            default ->
                                character < ' ' || character > '~'
                                        ? "\\u" + HexFormat.of().toHexDigits((char) character)
                                        : Character.toString(character);
                        }));
        return line.append('\n').toString();
    }

    private static String pem(List<X509Certificate> certificates) throws IOException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            try {
                text.append(Pem.block("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateEncodingException damaged) {
                throw new IOException("a certificate cannot be written", damaged);
            }
        }
        return text.toString();
    }

    private void write(Path file, String text) throws IOException {
        // Only the owner can read a temporary file, from its creation on.
        Path tempFile = Files.createTempFile(Files.createDirectories(directory), ".new-", "");
        try {
            Files.writeString(tempFile, text, StandardOpenOption.SYNC);
            setAccess(tempFile, file);
            Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(tempFile);
        }
    }

    /** A file that root renews must stay readable by the broker that it was given to. */
    private static void setAccess(Path tempFile, Path file) throws IOException {
        PosixFileAttributeView access = Files.getFileAttributeView(tempFile, PosixFileAttributeView.class);
        if (access != null && Files.exists(file)) {
            PosixFileAttributes former = Files.readAttributes(file, PosixFileAttributes.class);
            access.setGroup(former.group());
            access.setPermissions(former.permissions());
            access.setOwner(former.owner());
        } else if (access != null && file.toString().endsWith(".crt")) {
            access.setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
        }
    }
}
