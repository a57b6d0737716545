package io.lograft.cli.kubernetes;

import io.lograft.cli.CliFailure;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.cli.security.CertificateIssuer;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the TLS certificates of one cluster in Kubernetes secrets, and issues only the certificates that are missing or
 * outdated.
 *
 * <ul>
 *   <li>{@code NAME-ca} has ca.crt and ca.key. No pod mounts it.
 *   <li>{@code NAME-brokers} has ca.crt, broker-ID.crt and broker-ID.key. It is one secret, because all pods of a
 *       StatefulSet mount the same secrets.
 *   <li>{@code NAME-user-USER} has the credential files of one user.
 * </ul>
 */
final class CertificateSecrets {
    /** Long before the brokers warn, so that many runs may fail, and clients that read their files once are restarted. */
    static final Duration RENEWAL_BEFORE_EXPIRY = Duration.ofDays(120);

    private static final String AUTHORITY = "ca";
    private static final String CERTIFICATE = ".crt";
    private static final String KEY = ".key";

    private final KubernetesSecretStore store;
    private final String name;
    private final Path scratch;
    private final Instant now;
    private final List<String> written = new ArrayList<>();

    /** Keys pass through files in {@code scratch}, which the caller deletes. */
    CertificateSecrets(KubernetesSecretStore store, String name, Path scratch, Instant now) {
        this.store = store;
        this.name = name;
        this.scratch = scratch;
        this.now = now;
    }

    /** The name of a broker's certificate and key in the brokers' secret, without their endings. */
    static String brokerFiles(int id) {
        return "broker-" + id;
    }

    /** Returns the names of the secrets that it has changed. */
    List<String> update(Map<Integer, List<String>> hostsByBroker, List<String> users) throws IOException {
        Map<String, String> ofBrokers = store.read(name + "-brokers");
        CertificateIssuer issuer = issuer(ofBrokers);
        Map<String, String> wanted = texts(TlsFiles.AUTHORITIES);
        for (Map.Entry<Integer, List<String>> broker : hostsByBroker.entrySet()) {
            String own = brokerFiles(broker.getKey());
            if (!isCurrent(ofBrokers, own, issuer, broker.getValue())) {
                List<String> hosts = CertificateAuthorityDirectory.withLoopback(broker.getValue());
                new CredentialFiles(scratch, own)
                        .writeKeyAndCertificate(
                                issuer.broker(broker.getKey(), hosts, CertificateIssuer.newKeys(), validity()));
                wanted.putAll(texts(own + CERTIFICATE, own + KEY));
            }
        }
        writeIfChanged(name + "-brokers", ofBrokers, wanted);
        for (String user : users) {
            updateUser(user, issuer);
        }
        return List.copyOf(written);
    }

    private CertificateIssuer issuer(Map<String, String> ofBrokers) throws IOException {
        String secret = name + "-ca";
        Map<String, String> stored = store.read(secret);
        if (stored.containsKey(AUTHORITY + CERTIFICATE) && stored.containsKey(AUTHORITY + KEY)) {
            unpack(stored, AUTHORITY);
            return new CertificateAuthorityDirectory(scratch).issuer();
        }
        // Running brokers and clients would not trust a new CA, so the cluster would fall apart.
        if (!stored.isEmpty() || !ofBrokers.isEmpty()) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "secret " + secret + " lacks ca.crt or ca.key. Restore it; or, to start over with a new CA, delete"
                            + " the secrets " + secret + " and " + name + "-brokers");
        }
        CertificateIssuer issuer = CertificateIssuer.create();
        new CredentialFiles(scratch, AUTHORITY).writeKeyAndCertificate(issuer.authority());
        writeIfChanged(secret, stored, texts(AUTHORITY + CERTIFICATE, AUTHORITY + KEY));
        return issuer;
    }

    private void updateUser(String user, CertificateIssuer issuer) throws IOException {
        String secret = name + "-user-" + user;
        Map<String, String> stored = store.read(secret);
        CredentialFiles files = CredentialFiles.own(scratch);
        if (!isCurrent(stored, TlsFiles.OWN, issuer, List.of())) {
            files.writeKeyAndCertificate(issuer.user(user, CertificateIssuer.newKeys(), validity()));
        }
        Map<String, String> wanted = texts(TlsFiles.AUTHORITIES, TlsFiles.OWN + CERTIFICATE, TlsFiles.OWN + KEY);
        wanted.put(CredentialFiles.KAFKA_SETTINGS, files.kafkaSettings());
        writeIfChanged(secret, stored, wanted);
    }

    /**
     * Returns whether the stored certificate is from this CA, covers the hosts and is not due for renewal. It leaves
     * the certificate and key in the scratch directory.
     */
    private boolean isCurrent(Map<String, String> stored, String own, CertificateIssuer issuer, List<String> hosts)
            throws IOException {
        if (!stored.containsKey(own + CERTIFICATE) || !stored.containsKey(own + KEY)) {
            return false;
        }
        unpack(stored, own);
        X509Certificate certificate =
                Pem.certificates(scratch.resolve(own + CERTIFICATE)).get(0);
        List<String> named = lowerCase(Certificates.hosts(certificate));
        return certificate
                        .getIssuerX500Principal()
                        .equals(issuer.authority().certificate().getSubjectX500Principal())
                && certificate.getNotAfter().toInstant().isAfter(now.plus(RENEWAL_BEFORE_EXPIRY))
                && named.containsAll(lowerCase(hosts));
    }

    private static List<String> lowerCase(List<String> hosts) {
        return hosts.stream().map(host -> host.toLowerCase(Locale.ROOT)).toList();
    }

    private static CertificateIssuer.Validity validity() {
        return CertificateIssuer.Validity.lasting(CertificateAuthorityDirectory.VALIDITY);
    }

    private void writeIfChanged(String secret, Map<String, String> stored, Map<String, String> wanted)
            throws IOException {
        if (!stored.entrySet().containsAll(wanted.entrySet())) {
            store.write(secret, wanted);
            written.add(secret);
        }
    }

    private void unpack(Map<String, String> stored, String own) throws IOException {
        Files.writeString(scratch.resolve(own + CERTIFICATE), stored.get(own + CERTIFICATE));
        Files.writeString(scratch.resolve(own + KEY), stored.get(own + KEY));
    }

    private Map<String, String> texts(String... files) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        for (String file : files) {
            texts.put(file, Files.readString(scratch.resolve(file)));
        }
        return texts;
    }
}
