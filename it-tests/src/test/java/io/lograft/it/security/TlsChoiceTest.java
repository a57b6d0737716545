package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("security")
@Tag("long")
class TlsChoiceTest {
    private static final String CHOSEN = "TLS_AES_256_GCM_SHA384";
    private static final String OF_TLS_12 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @Test
    void everyPortKeepsToTheChosenVersionsAndSuites(@TempDir Path root) throws Exception {
        CertificateAuthorityDirectory files = new CertificateAuthorityDirectory(root.resolve("security"));
        Operator operator = new Operator(brokers, files.root().toString());
        operator.runs("security init");
        brokers.configure(1, "ssl.cipher.suites=" + CHOSEN + "," + OF_TLS_12);
        brokers.start(root, "security.dir=" + files.root(), "ssl.enabled.protocols=TLSv1.3");
        operator.runs("topic create orders -r 3");
        operator.pipes("a\n", "produce orders");

        KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        authorities.setCertificateEntry("ca", files.trusted().getFirst());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(null, trust.getTrustManagers(), null);
        // The ports of gRPC, Raft, HTTP and Kafka follow each other.
        for (int step = 0; step < 4; step++) {
            assertThat(accepted(client, brokers.grpcPort(1) + step)).containsExactly(CHOSEN);
            assertThat(accepted(client, brokers.grpcPort(2) + step)).hasSize(2).doesNotContain(OF_TLS_12);
        }
    }

    private static List<String> accepted(SSLContext client, int port) {
        return Stream.of(CHOSEN, "TLS_AES_128_GCM_SHA256", OF_TLS_12)
                .filter(suite -> shakesHands(client, port, suite))
                .toList();
    }

    private static boolean shakesHands(SSLContext client, int port, String suite) {
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(30_000);
            socket.setEnabledCipherSuites(new String[] {suite});
            socket.startHandshake();
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
