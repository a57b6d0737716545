package io.lograft.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.security.CertificateAuthorityDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateSecretsTest {
    private static final Map<Integer, List<String>> ONE = Map.of(0, List.of("Shop-0.example", "10.0.0.1"));

    private final Map<String, Map<String, String>> secrets = new HashMap<>();
    private final KubernetesSecretStore store = new KubernetesSecretStore() {
        @Override
        public Map<String, String> read(String secret) {
            return Map.copyOf(secrets.getOrDefault(secret, Map.of()));
        }

        @Override
        public void write(String secret, Map<String, String> files) {
            secrets.computeIfAbsent(secret, name -> new HashMap<>()).putAll(files);
        }
    };

    @TempDir
    Path directory;

    @BeforeEach
    void install() throws IOException {
        assertThat(update(ONE, Duration.ZERO)).containsExactly("shop-ca", "shop-brokers", "shop-user-admin");
    }

    @Test
    void theKeyOfTheCaIsInNoSecretThatIsMounted() {
        assertThat(secrets.get("shop-ca")).containsOnlyKeys("ca.crt", "ca.key");
        assertThat(secrets.get("shop-brokers")).containsOnlyKeys("ca.crt", "broker-0.crt", "broker-0.key");
        assertThat(secrets.get("shop-user-admin"))
                .containsOnlyKeys("ca.crt", "tls.crt", "tls.key", "client.properties");
    }

    @Test
    void anAddedBrokerLeavesTheOthersAlone() throws IOException {
        Map<String, String> before = store.read("shop-brokers");
        assertThat(update(Map.of(0, ONE.get(0), 1, List.of("shop-1")), Duration.ZERO))
                .containsExactly("shop-brokers");
        assertThat(secrets.get("shop-brokers")).containsAllEntriesOf(before).containsKey("broker-1.crt");
    }

    @Test
    void aNewHostGetsANewCertificate() throws IOException {
        assertThat(update(Map.of(0, List.of("other.example")), Duration.ZERO)).containsExactly("shop-brokers");
    }

    @Test
    void certificatesAreRenewedLongBeforeTheyExpire() throws IOException {
        Duration due = CertificateAuthorityDirectory.VALIDITY.minus(CertificateSecrets.RENEWAL_BEFORE_EXPIRY);
        assertThat(update(ONE, due.minusDays(1))).isEmpty();
        assertThat(update(ONE, due.plusDays(1))).containsExactly("shop-brokers", "shop-user-admin");
    }

    @Test
    void aSecondCaIsTrustedBeforeItSigns() throws IOException {
        new CertificateSecrets(store, "next", scratch(), Instant.now()).update(Map.of(), List.of());
        Map<String, String> former = store.read("shop-ca");
        Map<String, String> next = store.read("next-ca");
        String certificate = store.read("shop-brokers").get("broker-0.crt");

        String both = former.get("ca.crt") + next.get("ca.crt");
        store.write("shop-ca", Map.of("ca.crt", both));
        assertThat(update(ONE, Duration.ZERO)).containsExactly("shop-brokers", "shop-user-admin");
        assertThat(secrets.get("shop-brokers"))
                .containsEntry("ca.crt", both)
                .containsEntry("broker-0.crt", certificate);

        store.write(
                "shop-ca", Map.of("ca.crt", next.get("ca.crt") + former.get("ca.crt"), "ca.key", next.get("ca.key")));
        update(ONE, Duration.ZERO);
        assertThat(secrets.get("shop-brokers").get("broker-0.crt")).isNotEqualTo(certificate);
    }

    @Test
    void aLostCaIsNotReplacedUnderRunningBrokers() {
        secrets.remove("shop-ca");
        assertThatThrownBy(() -> update(ONE, Duration.ZERO))
                .hasMessageContaining("secret shop-ca lacks ca.crt or ca.key");
        assertThat(secrets).doesNotContainKey("shop-ca");
    }

    private List<String> update(Map<Integer, List<String>> brokers, Duration later) throws IOException {
        return new CertificateSecrets(store, "shop", scratch(), Instant.now().plus(later))
                .update(brokers, List.of("admin"));
    }

    private Path scratch() throws IOException {
        return Files.createTempDirectory(directory, "scratch");
    }
}
