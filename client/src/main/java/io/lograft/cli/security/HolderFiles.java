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
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;

/**
 * Writes the directory of one broker or user. Each file appears whole, as brokers and clients read them while they run, and
 * only its owner may read it unless it is a certificate.
 *
 * @param own the name of the certificate and the key, without .crt and .key
 */
public record HolderFiles(Path directory, String own) {
    /** What Kafka's Java clients take as it is. */
    public static final String KAFKA_SETTINGS = "client.properties";

    public HolderFiles(Path directory) {
        this(directory, TlsFiles.OWN);
    }

    Path certificate() {
        return directory.resolve(own + ".crt");
    }

    Path key() {
        return directory.resolve(own + ".key");
    }

    public void trust(List<X509Certificate> authorities) throws IOException {
        write(directory.resolve(TlsFiles.AUTHORITIES), pem(authorities));
    }

    public void hold(TlsFiles.Own pair) throws IOException {
        write(key(), Pem.block("PRIVATE KEY", pair.key().getEncoded()));
        write(certificate(), pem(pair.chain()));
    }

    void holdPassword(String user, String password) throws IOException {
        write(directory.resolve(SecretFile.USER), user + "\n");
        write(directory.resolve(SecretFile.PASSWORD), password + "\n");
    }

    /** Says what the other files say in the forms of Kafka's Java clients, of librdkafka and of grpcurl. */
    public void writeClientSettings() throws IOException {
        Path authorities = directory.resolve(TlsFiles.AUTHORITIES).toAbsolutePath();
        String java = "ssl.truststore.type=PEM\n" + property("ssl.truststore.certificates", Pem.text(authorities));
        String kcat = "ssl.ca.location=" + authorities + "\n";
        String grpcurl = "-cacert " + authorities;
        if (Files.exists(directory.resolve(SecretFile.PASSWORD))) {
            String user = SecretFile.read(directory.resolve(SecretFile.USER));
            String password = SecretFile.read(directory.resolve(SecretFile.PASSWORD));
            String sasl = "security.protocol=SASL_SSL\nsasl.mechanism=" + Scram.SHA_256.mechanism() + "\n";
            java = sasl
                    + java
                    + property(
                            "sasl.jaas.config",
                            "org.apache.kafka.common.security.scram.ScramLoginModule required username=" + quoted(user)
                                    + " password=" + quoted(password) + ";");
            kcat = sasl + kcat + "sasl.username=" + user + "\nsasl.password=" + password + "\n";
        } else if (Files.exists(certificate())) {
            java = "security.protocol=SSL\n" + java + "ssl.keystore.type=PEM\n"
                    + property("ssl.keystore.certificate.chain", Pem.text(certificate()))
                    + property("ssl.keystore.key", Pem.text(key()));
            kcat = "security.protocol=SSL\n" + kcat + "ssl.certificate.location="
                    + certificate().toAbsolutePath() + "\nssl.key.location=" + key().toAbsolutePath() + "\n";
            grpcurl += " -cert " + certificate().toAbsolutePath() + " -key " + key().toAbsolutePath();
        }
        write(directory.resolve(KAFKA_SETTINGS), java);
        write(directory.resolve("kcat.conf"), kcat);
        write(directory.resolve("grpcurl.options"), grpcurl + "\n");
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    /** Kafka reads its files as ISO 8859-1, so what is not ASCII is escaped. */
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
        // A temporary file is its owner's alone from the first moment.
        Path draft = Files.createTempFile(Files.createDirectories(directory), ".new-", "");
        try {
            Files.writeString(draft, text, StandardOpenOption.SYNC);
            if (file.toString().endsWith(".crt")
                    && Files.getFileAttributeView(draft, PosixFileAttributeView.class) != null) {
                Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-r--r--"));
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }
}
