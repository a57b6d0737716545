package io.lograft.cli.security;

import io.lograft.cli.CliFailure;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Manages the directory that {@code security init} creates: the CA, the administrator's credentials, and a subdirectory
 * for each broker and user. In {@code ca.crt} the signing CA comes first, followed during a rotation by the other CA
 * (the upcoming or the previous one).
 */
public record CertificateAuthorityDirectory(Path root) {
    /** The validity of the certificates of brokers and of the administrator. */
    public static final Duration VALIDITY = Duration.ofDays(365);
    /** The validity of users' certificates, which is shorter because they are distributed more widely. */
    static final Duration USER_VALIDITY = Duration.ofDays(90);

    private static final String RENEW = "lograft security renew";
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    public boolean exists() {
        return Files.exists(authority().certificate())
                || Files.exists(authority().key());
    }

    /** Creates the CA, and the certificates of the administrator and of these brokers. */
    public void create(Map<Integer, List<String>> brokers, Duration lifetime) throws IOException {
        if (exists()) {
            throw new CliFailure(
                    "INVALID_CONFIG", root + " has a CA already; use add-broker or renew, or another --dir");
        }
        if (!Files.exists(root)) {
            Files.writeString(Files.createDirectories(root).resolve(".gitignore"), "*\n");
        }
        CertificateIssuer issuer = CertificateIssuer.create();
        authority().writeKeyAndCertificate(issuer.authority());
        admin().writeKeyAndCertificate(issuer.user(
                TlsFiles.ADMIN, CertificateIssuer.newKeys(), CertificateIssuer.Validity.lasting(lifetime)));
        admin().writeClientSettings();
        for (Map.Entry<Integer, List<String>> broker : brokers.entrySet()) {
            addBroker(broker.getKey(), broker.getValue(), lifetime);
        }
    }

    public Path broker(int id) {
        return root.resolve("broker-" + id);
    }

    public Path user(String name) {
        if (!isDirectoryName(name)) {
            throw new IllegalArgumentException("'" + name + "' cannot name a directory; choose one with --out");
        }
        return root.resolve("users").resolve(name);
    }

    private static boolean isDirectoryName(String name) {
        return !name.isEmpty() && !name.startsWith(".") && !name.contains("/") && !name.contains("\\");
    }

    /** Returns true if the user's files are in their default place. */
    boolean hasUser(String name) {
        return isDirectoryName(name) && Files.isDirectory(user(name));
    }

    /** Leaves the files of this user out of renewals, until new ones are written there, or the user is unblocked. */
    void markRemoved(String name) throws IOException {
        Files.writeString(
                CredentialFiles.own(user(name)).removalMark(), "\"lograft security renew\" leaves this user out.\n");
    }

    void unmarkRemoved(String name) throws IOException {
        if (isMarkedRemoved(name)) {
            Files.delete(CredentialFiles.own(user(name)).removalMark());
        }
    }

    boolean isMarkedRemoved(String name) {
        return hasUser(name) && Files.exists(CredentialFiles.own(user(name)).removalMark());
    }

    public CertificateIssuer issuer() throws IOException {
        if (!Files.exists(authority().key())) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "there is no " + authority().key()
                            + "; pass the directory that \"lograft security init\" created with --dir");
        }
        return new CertificateIssuer(
                TlsFiles.read(authority().certificate(), authority().key()));
    }

    public List<X509Certificate> trusted() throws IOException {
        return Pem.certificates(authority().certificate());
    }

    /** A broker's certificate names loopback too, for the commands on the broker's own machine. */
    public static List<String> withLoopback(List<String> hosts) {
        return Stream.concat(hosts.stream(), LOOPBACK.stream()).distinct().toList();
    }

    void addBroker(int id, List<String> hosts, Duration lifetime) throws IOException {
        CredentialFiles files = CredentialFiles.own(broker(id));
        files.writeKeyAndCertificate(issuer().broker(
                        id,
                        withLoopback(hosts),
                        CertificateIssuer.newKeys(),
                        CertificateIssuer.Validity.lasting(lifetime)));
        files.writeTrustedAuthorities(trusted());
    }

    /** Reissues every certificate, for the same names, and a user's for as long as before; returns their files. */
    List<Path> renew(Optional<Duration> lifetime, boolean keepsKeys) throws IOException {
        CertificateIssuer issuer = issuer();
        List<Path> renewed = new ArrayList<>();
        for (CredentialFiles holder : holders()) {
            if (Files.exists(holder.certificate())) {
                X509Certificate old = Pem.certificates(holder.certificate()).get(0);
                KeyPair keys = keepsKeys
                        ? new KeyPair(old.getPublicKey(), Pem.key(holder.key(), old))
                        : CertificateIssuer.newKeys();
                OptionalInt broker = Certificates.brokerId(old);
                CertificateIssuer.Validity validity = CertificateIssuer.Validity.lasting(lifetime.orElse(
                        broker.isPresent() || holder.equals(admin())
                                ? VALIDITY
                                : Duration.ofDays(Duration.between(
                                                old.getNotBefore().toInstant(),
                                                old.getNotAfter().toInstant())
                                        .toDays())));
                holder.writeKeyAndCertificate(
                        broker.isPresent()
                                ? issuer.broker(broker.getAsInt(), Certificates.hosts(old), keys, validity)
                                : issuer.user(Certificates.commonName(old), keys, validity));
                renewed.add(holder.certificate());
            }
        }
        distributeTrust(trusted());
        return renewed;
    }

    /** Begins a CA rotation: creates the new CA, and adds it to every trust file. */
    List<Path> addAuthority() throws IOException {
        X509Certificate present = issuer().authority().certificate();
        require(
                trusted().size() == 1,
                "a CA rotation is in progress; continue with --ca " + (isNextWaiting() ? "switch" : "finish"));
        TlsFiles.Own newAuthority = CertificateIssuer.create().authority();
        next().writeKeyAndCertificate(
                        new TlsFiles.Own(List.of(newAuthority.certificate(), present), newAuthority.key()));
        return distributeTrust(List.of(present, newAuthority.certificate()));
    }

    /** Continues a CA rotation: reissues all certificates with the new CA. It can be repeated after an interruption. */
    List<Path> switchAuthority(Optional<Duration> lifetime, boolean keepsKeys) throws IOException {
        require(isNextWaiting(), "there is no new CA; --ca begin creates one");
        authority().writeKeyAndCertificate(TlsFiles.read(next().certificate(), next().key()));
        List<Path> renewed = renew(lifetime, keepsKeys);
        Files.delete(next().key());
        Files.delete(next().certificate());
        return renewed;
    }

    /** Finishes a CA rotation: removes the old CA from every trust file. */
    List<Path> dropAuthority() throws IOException {
        require(!isNextWaiting(), "the new CA has signed nothing yet; run --ca switch first");
        return distributeTrust(List.of(issuer().authority().certificate()));
    }

    /**
     * Returns a note if the certificate with which the command authenticates expires soon. It also works on a user's
     * directory.
     */
    public List<String> ownExpiryNotes(Instant now) throws IOException {
        return expiryNotes(List.of(CredentialFiles.own(root), admin()), now, RENEW);
    }

    /**
     * Returns a note for each certificate issued here that expires soon. Brokers know only the certificates of users
     * who connect.
     */
    List<String> issuedExpiryNotes(Instant now) throws IOException {
        return Files.exists(authority().key())
                ? expiryNotes(
                        holders().stream()
                                .filter(holder -> !holder.equals(admin()))
                                .toList(),
                        now,
                        RENEW)
                : List.of();
    }

    List<String> authorityExpiryNotes(Instant now) throws IOException {
        return expiryNotes(List.of(authority()), now, RENEW + " --ca begin");
    }

    private static List<String> expiryNotes(List<CredentialFiles> holders, Instant now, String remedy)
            throws IOException {
        List<String> notes = new ArrayList<>();
        for (CredentialFiles holder : holders) {
            if (Files.isReadable(holder.certificate())) {
                X509Certificate certificate =
                        Pem.certificates(holder.certificate()).getFirst();
                if (Certificates.expiresSoon(certificate, now)) {
                    notes.add("note: " + holder.certificate() + " is valid only until "
                            + certificate.getNotAfter().toInstant() + " (" + remedy + ")");
                }
            }
        }
        return notes;
    }

    private List<Path> distributeTrust(List<X509Certificate> authorities) throws IOException {
        List<Path> written = new ArrayList<>();
        for (CredentialFiles holder : holders()) {
            holder.writeTrustedAuthorities(authorities);
            written.add(holder.directory().resolve(TlsFiles.AUTHORITIES));
            if (Files.exists(holder.directory().resolve(CredentialFiles.KAFKA_SETTINGS))) {
                holder.writeClientSettings();
            }
        }
        return written;
    }

    private List<CredentialFiles> holders() throws IOException {
        try (Stream<Path> paths = Files.walk(root, 2, FileVisitOption.FOLLOW_LINKS)) {
            return Stream.concat(
                            Stream.of(admin()),
                            paths.filter(Files::isDirectory)
                                    .filter(path ->
                                            root.relativize(path).toString().matches("broker-[0-9]+|users[/\\\\].+"))
                                    .sorted()
                                    .map(CredentialFiles::own)
                                    .filter(holder -> !Files.exists(holder.removalMark())))
                    .toList();
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new CliFailure("INVALID_REQUEST", otherwise);
        }
    }

    private boolean isNextWaiting() {
        return Files.exists(next().key());
    }

    private CredentialFiles authority() {
        return new CredentialFiles(root, "ca");
    }

    private CredentialFiles next() {
        return new CredentialFiles(root, "next-ca");
    }

    private CredentialFiles admin() {
        return new CredentialFiles(root, TlsFiles.ADMIN);
    }
}
