package io.lograft.broker.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.cli.security.HolderFiles;
import io.lograft.cli.security.Issuer;
import io.lograft.cli.security.SecurityDirectory;
import io.lograft.client.tls.TlsFiles;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerCertificatesTest {
    private static final Issuer.Validity YEAR = Issuer.Validity.lasting(Duration.ofDays(365));

    private final TestAccess clock = new TestAccess(SecurityMode.REQUIRED);
    private SecurityDirectory files;
    private BrokerCertificates certificates;

    @BeforeEach
    void issue(@TempDir Path root) throws IOException {
        files = new SecurityDirectory(root);
        files.create(Map.of(1, List.of(), 2, List.of()), Duration.ofDays(40));
        certificates = new BrokerCertificates(
                new TlsFiles(files.broker(1), BrokerCertificates.demandOf(new BrokerId(1))), clock);
    }

    @Test
    void anotherAuthorityMakesNeitherBrokersNorAdmins() throws Exception {
        Issuer company = Issuer.create();
        new HolderFiles(files.broker(1), "clients-ca").hold(company.authority());
        certificates.look();

        assertThat(certificates
                        .identify(company.user("admin", Issuer.newKeys(), YEAR).chain(), "")
                        .name())
                .isEqualTo("CN=admin");
        assertThat(certificates
                        .identify(
                                company.broker(2, List.of(), Issuer.newKeys(), YEAR)
                                        .chain(),
                                "")
                        .isBroker())
                .isFalse();
    }

    @Test
    void aUserCannotSignCertificates() throws Exception {
        TlsFiles.Own alice = files.issuer().user("alice", Issuer.newKeys(), YEAR);
        List<X509Certificate> chain =
                List.of(new Issuer(alice).user("admin", Issuer.newKeys(), YEAR).certificate(), alice.certificate());
        assertThatThrownBy(() -> certificates.identify(chain, "")).isInstanceOf(CertificateException.class);
    }

    @Test
    void filesThatDoNotFitLeaveTheFormerInUseAndSaySo() throws Exception {
        TlsFiles.Content before = certificates.content();
        Files.copy(
                files.broker(2).resolve("tls.key"),
                files.broker(1).resolve("tls.key"),
                StandardCopyOption.REPLACE_EXISTING);
        certificates.look();
        assertThat(certificates.note()).isEmpty();
        certificates.look();
        assertThat(certificates.note()).contains("is not the EC or RSA key of");
        assertThat(certificates.reloadFailures()).isOne();
        assertThat(certificates.content()).isSameAs(before);
        assertThatThrownBy(() -> new TlsFiles(files.broker(2), BrokerCertificates.demandOf(new BrokerId(1))))
                .hasMessageContaining("no tls.crt of broker 1");
    }

    @Test
    void expiryIsNotedThirtyDaysAhead() {
        clock.pass(Duration.ofDays(11).toMillis());
        assertThat(certificates.note()).contains("expires within 29 days");
        clock.pass(Duration.ofDays(30).toMillis());
        assertThat(certificates.note()).contains("has expired");
    }
}
