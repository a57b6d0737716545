package io.lograft.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.CertificateAuthenticator;
import io.lograft.broker.access.login.CertificateSubjectMapper;
import io.lograft.broker.host.MetadataCopyFile;
import io.lograft.broker.kafka.security.SslPrincipalRules;
import io.lograft.cli.CoreCommandLine;
import io.lograft.client.tls.PublicFiles;
import io.lograft.client.tls.TlsFiles;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.BrokerId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BrokerCertificatesTest {
    private static final CertificateIssuer.Validity YEAR = CertificateIssuer.Validity.lasting(Duration.ofDays(365));

    private final TestAccess clock = new TestAccess(SecurityMode.REQUIRED);
    private CertificateAuthorityDirectory files;
    private BrokerCertificates certificates;
    private CertificateAuthenticator authenticator;

    @BeforeEach
    void issue(@TempDir Path root) throws IOException {
        files = new CertificateAuthorityDirectory(root);
        files.create(Map.of(1, List.of(), 2, List.of()), Duration.ofDays(40));
        read(CertificateSubjectMapper.WHOLE_SUBJECT);
    }

    private void read(CertificateSubjectMapper names) throws IOException {
        certificates = new BrokerCertificates(
                new TlsFiles(files.broker(1), BrokerCertificates.requirementsFor(new BrokerId(1))),
                new PublicFiles(files.broker(1)),
                clock);
        authenticator = new CertificateAuthenticator(certificates, names, clock);
    }

    @Test
    void onlyLograftsOwnAuthorityNamesUsersByTheirCommonName() throws Exception {
        TlsFiles.Own company = trustCompany();
        read(CertificateSubjectMapper.WHOLE_SUBJECT);

        assertThat(userOf(files.issuer().user("admin", CertificateIssuer.newKeys(), YEAR)))
                .isEqualTo("admin");
        assertThat(userOf(new CertificateIssuer(company).user("admin", CertificateIssuer.newKeys(), YEAR)))
                .isEqualTo("CN=admin");
        assertThat(userOf(signed("CN=admin,OU=Wiki,O=Shop", company))).isEqualTo("CN=admin,OU=Wiki,O=Shop");
    }

    @Test
    void anUpgradeThatWouldRenameTheUsersOfAnotherAuthorityNeedsARule(@TempDir Path home) throws Exception {
        assertThat(upgradeRefusal(home, 4, ""))
                .as("with Lograft's authority alone")
                .isEmpty();

        trustCompany();

        assertThat(upgradeRefusal(home, 4, ""))
                .contains("UNSAFE_CHANGE", "CN=Root,O=Shop", "ssl.principal.mapping.rules");
        assertThat(upgradeRefusal(home, 4, "ssl.principal.mapping.rules=DEFAULT"))
                .isEmpty();
        assertThat(upgradeRefusal(home, 5, "")).isEmpty();
    }

    /** Returns why a broker that has last run at this metadata version must not start, or an empty string. */
    private String upgradeRefusal(Path home, int metadataVersion, String setting) throws IOException {
        Path logs = Files.createDirectories(home.resolve("log"));
        Files.writeString(logs.resolve("meta.properties"), "broker.epoch=1\n");
        ClusterImage image = ClusterImage.empty()
                .apply(1, List.of(new MetadataRecord.ClusterRecord("c", metadataVersion, false, false)));
        Files.write(logs.resolve(MetadataCopyFile.NAME), new MetadataBackup(image, 0).toBytes());
        Path config = Files.write(
                home.resolve("broker.properties"),
                List.of(
                        "broker.id=1",
                        "log.dirs=" + logs,
                        "metadata.dir=" + home.resolve("metadata"),
                        "security.dir=" + files.broker(1),
                        setting));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

        int status = CoreCommandLine.run(
                new String[] {"broker", "check-upgrade", "-c", config.toString()}, Map.of(), out, out);

        assertThat(status).isEqualTo(printed.size() == 0 ? 0 : 1);
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void anIntermediateAuthorityWithTheNameOfLograftsMakesNoAdmin() throws Exception {
        String name = files.trusted().getFirst().getSubjectX500Principal().getName();
        TlsFiles.Own impostor = signed(name, trustCompany());
        X509Certificate admin = new CertificateIssuer(impostor)
                .user("admin", CertificateIssuer.newKeys(), YEAR)
                .certificate();
        read(CertificateSubjectMapper.WHOLE_SUBJECT);

        assertThat(authenticator
                        .identify(List.of(admin, impostor.certificate()), "")
                        .name())
                .isEqualTo("CN=admin");
    }

    @Test
    void kafkasRulesNameTheUsersOfOtherAuthorities() throws Exception {
        TlsFiles.Own company = trustCompany();
        read(new SslPrincipalRules("RULE:^CN=([^,]+),OU=Prod,O=Shop$/$1/L"));

        assertThat(userOf(signed("CN=App,OU=Prod,O=Shop", company))).isEqualTo("app");
        assertThat(userOf(files.issuer().user("admin", CertificateIssuer.newKeys(), YEAR)))
                .isEqualTo("admin");
        assertThatThrownBy(() -> userOf(signed("CN=App,OU=Test,O=Shop", company)))
                .hasMessageContaining("no rule");
        assertThatThrownBy(() -> userOf(signed("CN=broker-1,OU=Prod,O=Shop", company)))
                .hasMessageContaining("reserved");
    }

    @Test
    void thePublicCertificateIsReloadedAndWatchedLikeTheBrokersOwn() throws Exception {
        CredentialFiles shown = new CredentialFiles(files.broker(1), "public");
        TlsFiles.Own pair = CertificateIssuer.create()
                .broker(
                        9,
                        List.of("log.example.com"),
                        CertificateIssuer.newKeys(),
                        CertificateIssuer.Validity.lasting(Duration.ofDays(5)));
        shown.writeKeyAndCertificate(pair);
        certificates.tick();
        assertThat(certificates.note()).startsWith("the public certificate expires within 5 days");
        assertThat(certificates.expiry())
                .isEqualTo(pair.certificate().getNotAfter().toInstant());

        shown.writeKeyAndCertificate(
                new TlsFiles.Own(pair.chain(), CertificateIssuer.newKeys().getPrivate()));
        certificates.tick();
        certificates.tick();
        assertThat(certificates.note()).contains("the new public certificate is not used");
        assertThat(certificates.publicPair().orElseThrow().certificate()).isEqualTo(pair.certificate());

        Files.delete(files.broker(1).resolve(PublicFiles.CERTIFICATE));
        Files.delete(files.broker(1).resolve(PublicFiles.KEY));
        certificates.tick();
        assertThat(certificates.publicPair()).isEmpty();
    }

    private String userOf(TlsFiles.Own holder) throws CertificateException {
        return authenticator.identify(holder.chain(), "").name();
    }

    /** Adds a company's authority to the broker's {@code ca.crt}. */
    private TlsFiles.Own trustCompany() throws Exception {
        TlsFiles.Own company = signed("CN=Root,O=Shop", null);
        CredentialFiles.own(files.broker(1))
                .writeTrustedAuthorities(List.of(files.trusted().getFirst(), company.certificate()));
        return company;
    }

    /** A certificate that may sign others; it signs itself if the issuer is null. */
    private static TlsFiles.Own signed(String subject, TlsFiles.Own issuer) throws Exception {
        KeyPair keys = CertificateIssuer.newKeys();
        X500Principal name = new X500Principal(subject);
        X509CertificateHolder made = new JcaX509v3CertificateBuilder(
                        issuer == null ? name : issuer.certificate().getSubjectX500Principal(),
                        BigInteger.ONE,
                        Date.from(YEAR.from()),
                        Date.from(YEAR.until()),
                        name,
                        keys.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(issuer == null ? keys.getPrivate() : issuer.key()));
        return new TlsFiles.Own(List.of(new JcaX509CertificateConverter().getCertificate(made)), keys.getPrivate());
    }

    @Test
    void anotherAuthorityMakesNeitherBrokersNorAdmins() throws Exception {
        CertificateIssuer company = CertificateIssuer.create();
        new CredentialFiles(files.broker(1), "clients-ca").writeKeyAndCertificate(company.authority());
        certificates.tick();

        assertThat(authenticator
                        .identify(
                                company.user("admin", CertificateIssuer.newKeys(), YEAR)
                                        .chain(),
                                "")
                        .name())
                .isEqualTo("CN=admin");
        assertThat(authenticator
                        .identify(
                                company.broker(2, List.of(), CertificateIssuer.newKeys(), YEAR)
                                        .chain(),
                                "")
                        .isBroker())
                .isFalse();
    }

    @Test
    void aUserCannotSignCertificates() throws Exception {
        TlsFiles.Own alice = files.issuer().user("alice", CertificateIssuer.newKeys(), YEAR);
        List<X509Certificate> chain = List.of(
                new CertificateIssuer(alice)
                        .user("admin", CertificateIssuer.newKeys(), YEAR)
                        .certificate(),
                alice.certificate());
        assertThatThrownBy(() -> authenticator.identify(chain, "")).isInstanceOf(CertificateException.class);
    }

    @Test
    void filesThatDoNotFitLeaveTheFormerInUseAndSaySo() throws Exception {
        TlsFiles.Content before = certificates.content();
        Files.copy(
                files.broker(2).resolve("tls.key"),
                files.broker(1).resolve("tls.key"),
                StandardCopyOption.REPLACE_EXISTING);
        certificates.tick();
        assertThat(certificates.note()).isEmpty();
        certificates.tick();
        assertThat(certificates.note()).contains("is not the EC or RSA key of");
        assertThat(certificates.reloadFailures()).isOne();
        assertThat(certificates.content()).isSameAs(before);
    }

    @Test
    void anotherBrokersDirectoryIsNamedAsSuch() {
        assertThatThrownBy(() -> new TlsFiles(files.broker(2), BrokerCertificates.requirementsFor(new BrokerId(1))))
                .hasMessageContaining("tls.crt belongs to broker 2, and this is broker 1")
                .hasMessageNotContaining("add-broker");
    }

    @Test
    void aMissingCertificateNamesTheCommandThatIssuesOne() throws Exception {
        Files.delete(files.broker(1).resolve("tls.crt"));
        Files.delete(files.broker(1).resolve("tls.key"));

        assertThatThrownBy(() -> new TlsFiles(files.broker(1), BrokerCertificates.requirementsFor(new BrokerId(1))))
                .hasMessageContaining("no tls.crt of broker 1")
                .hasMessageContaining("add-broker 1@HOST");
    }

    @Test
    void expiryIsNotedThirtyDaysAhead() {
        clock.pass(Duration.ofDays(11).toMillis());
        assertThat(certificates.note()).contains("expires within 29 days");
        clock.pass(Duration.ofDays(30).toMillis());
        assertThat(certificates.note()).contains("has expired");
    }

    @Test
    void aUserIsNamedFromThirtyDaysAheadUntilTheRenewal() throws Exception {
        TlsFiles.Own alice = files.issuer()
                .user(
                        "alice",
                        CertificateIssuer.newKeys(),
                        CertificateIssuer.Validity.lasting(CertificateAuthorityDirectory.USER_VALIDITY));
        CredentialFiles.own(files.user("alice")).writeKeyAndCertificate(alice);
        clock.pass(Duration.ofDays(59).toMillis());
        userOf(alice);
        assertThat(authenticator.users().note()).isEmpty();

        clock.pass(Duration.ofDays(2).toMillis());
        userOf(alice);
        Instant now = Instant.ofEpochMilli(clock.wallMs());
        assertThat(authenticator.users().note())
                .contains("alice at " + alice.certificate().getNotAfter().toInstant());
        assertThat(files.issuedExpiryNotes(now)).anyMatch(note -> note.contains("users/alice"));
        assertThat(new CertificateAuthorityDirectory(files.user("alice")).ownExpiryNotes(now))
                .hasSize(1);

        userOf(files.issuer().user("alice", CertificateIssuer.newKeys(), YEAR));
        assertThat(authenticator.users().names()).isEmpty();
    }

    @Test
    void aUserWhoStaysAwayForAWeekIsNoLongerNamed() throws Exception {
        CertificateIssuer.Validity quarter =
                CertificateIssuer.Validity.lasting(CertificateAuthorityDirectory.USER_VALIDITY);
        TlsFiles.Own alice = files.issuer().user("alice", CertificateIssuer.newKeys(), quarter);
        clock.pass(Duration.ofDays(61).toMillis());
        userOf(alice);

        clock.pass(Duration.ofDays(6).toMillis());
        authenticator.tick();
        assertThat(authenticator.users().names()).containsExactly("alice");

        clock.pass(Duration.ofDays(2).toMillis());
        authenticator.tick();
        assertThat(authenticator.users().names()).isEmpty();
    }

    @Test
    void anExpiringAuthorityNeedsARotation() throws Exception {
        files.renew(Optional.of(Duration.ofDays(4_000)), false);
        certificates.tick();
        clock.pass(Duration.ofDays(3_640).toMillis());

        assertThat(certificates.note()).startsWith("the CA ").contains("--ca begin");
        assertThat(files.authorityExpiryNotes(Instant.ofEpochMilli(clock.wallMs())))
                .singleElement()
                .asString()
                .contains("--ca begin");
    }
}
