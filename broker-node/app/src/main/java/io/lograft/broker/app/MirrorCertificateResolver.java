package io.lograft.broker.app;

import io.lograft.broker.kafka.source.KafkaClientConfigParser;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.TlsFiles;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.SettingsText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;

/**
 * Resolves the certificate and key files that a mirror's {@code client.properties} names, and converts them into
 * settings for Kafka's Java client.
 */
record MirrorCertificateResolver(Mirror.Source source, Path directory, Map<String, String> settings) {
    private static final String TRUST_STORE = "ssl.truststore.location";
    private static final String KEY_STORE = "ssl.keystore.location";
    private static final String AUTHORITIES = "ssl.ca.location";
    private static final String CERTIFICATE = "ssl.certificate.location";
    private static final String KEY = "ssl.key.location";

    /** Updates the settings in place. The Java client's keys take precedence over librdkafka's. */
    void resolve() {
        if (!settings.getOrDefault("security.protocol", "").endsWith("SSL")) {
            return;
        }
        for (String key : List.of(TRUST_STORE, KEY_STORE)) {
            if (isPath(key)) {
                settings.put(key, find(key).toString());
            }
        }
        try {
            resolveAuthorities();
            resolveClientCertificate();
        } catch (IOException | CertificateEncodingException unusable) {
            throw KafkaClientConfigParser.refusal(source, unusable.getMessage());
        }
    }

    private void resolveAuthorities() throws IOException, CertificateEncodingException {
        if (isPath(TRUST_STORE)) {
            if (isPem(Path.of(settings.get(TRUST_STORE)))) {
                trust(find(TRUST_STORE));
            }
        } else if (isPath(AUTHORITIES)
                && !settings.get(AUTHORITIES).equals("probe")
                && !has(TRUST_STORE)
                && !has("ssl.truststore.certificates")) {
            trust(find(AUTHORITIES));
        }
    }

    /** People name a PEM file as a trust store, and forget its type. */
    private static boolean isPem(Path file) throws IOException {
        return file.getFileName().toString().matches("(?i).*\\.(pem|crt|cer)")
                && SettingsText.lenient(Files.readAllBytes(file)).contains("-----BEGIN CERTIFICATE-----");
    }

    private void trust(Path file) throws IOException, CertificateEncodingException {
        settings.keySet().removeAll(List.of(TRUST_STORE, "ssl.truststore.password"));
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.certificates", text(Pem.certificates(file)));
    }

    private void resolveClientCertificate() throws IOException, CertificateEncodingException {
        if (has(KEY_STORE) || has("ssl.keystore.key") || !(has(CERTIFICATE) || has(KEY))) {
            return;
        }
        if (!has(CERTIFICATE) || !has(KEY)) {
            throw KafkaClientConfigParser.refusal(source, CERTIFICATE + " and " + KEY + " are needed together");
        }
        TlsFiles.Own own = TlsFiles.read(find(CERTIFICATE), find(KEY));
        settings.keySet().removeAll(List.of("ssl.key.password", "ssl.keystore.password"));
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.certificate.chain", text(own.chain()));
        settings.put("ssl.keystore.key", Pem.block("PRIVATE KEY", own.key().getEncoded()));
    }

    private static String text(List<X509Certificate> certificates) throws CertificateEncodingException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            text.append(Pem.block("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    private boolean has(String key) {
        return !settings.getOrDefault(key, "").isEmpty();
    }

    /** Kafka's client fills in placeholders later. */
    private boolean isPath(String key) {
        return has(key) && !settings.get(key).contains("${");
    }

    /** A relative path begins in the client file's directory, or else in the broker's working directory. */
    private Path find(String key) {
        String path = settings.get(key);
        try {
            for (Path file : List.of(directory.resolve(path), Path.of(path))) {
                if (Files.isRegularFile(file)) {
                    return file.toAbsolutePath();
                }
            }
        } catch (InvalidPathException malformed) {
            throw KafkaClientConfigParser.refusal(source, key + " is not a path");
        }
        // The value is not quoted, because people also paste the key itself there.
        throw KafkaClientConfigParser.refusal(
                source,
                key + " names no file on this broker. Put the file into mirror.config.dir, and give only its name");
    }
}
