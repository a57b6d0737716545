package io.lograft.broker.kafka.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.lograft.broker.app.mirror.wiring.MirrorClientConfigReader;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.LiveTrust;
import io.lograft.client.tls.TlsFiles;
import io.lograft.metadata.command.Mirror;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mirror's PEM files against a socket that shakes hands and closes. This package can issue certificates. */
@Tag("slow")
final class MirrorOverTlsTest {
    private static final String OWN = "ssl.keystore.type=PEM\nssl.keystore.location=own.pem\n";

    private Path files;
    private SSLServerSocket listener;
    private FutureTask<String> client;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        CertificateAuthorityDirectory issued = new CertificateAuthorityDirectory(root.resolve("issued"));
        issued.create(Map.of(1, List.of("127.0.0.1")), Duration.ofDays(1));
        files = Files.createDirectory(root.resolve("mirrors"));
        Files.copy(issued.broker(1).resolve("ca.crt"), files.resolve("ca.crt"));
        Files.writeString(
                files.resolve("own.pem"),
                Files.readString(issued.broker(1).resolve("tls.key"))
                        + Files.readString(issued.broker(1).resolve("tls.crt")));
        TlsFiles own = new TlsFiles(issued.broker(1), content -> {});
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {new LiveKeys(own::content)}, new TrustManager[] {new LiveTrust(own::content)}, null);
        listener = (SSLServerSocket)
                tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
        listener.setNeedClientAuth(true);
        client = new FutureTask<>(() -> {
            try (SSLSocket socket = (SSLSocket) listener.accept()) {
                return socket.getSession().getPeerPrincipal().getName();
            }
        });
        Thread.ofPlatform().daemon().start(client);
    }

    @AfterEach
    void stop() throws IOException {
        listener.close();
    }

    @Test
    void aPemFileWithoutItsTypeIsExplained() {
        assertThat(connect(OWN + "ssl.truststore.location=ca.crt")).hasMessageContaining("ssl.truststore.type=PEM");
    }

    @Test
    void theCertificatesBesideTheFileAreUsed() throws Exception {
        assertThat(connect(OWN + "ssl.truststore.type=PEM\nssl.truststore.location=ca.crt"))
                .hasMessageContaining("has closed the connection");

        assertThat(client.get(1, TimeUnit.MINUTES)).startsWith("CN=");
    }

    @Test
    void theKeyForAnUnknownAuthorityIsNamed() {
        assertThat(connect(OWN)).hasMessageContaining("Name its CA with ssl.truststore.location in client.properties");
    }

    private Throwable connect(String lines) {
        Mirror.Source source = new Mirror.Source("127.0.0.1:" + listener.getLocalPort(), "client.properties", "", "");
        return catchThrowable(() -> {
            Files.writeString(files.resolve(source.configFile()), "security.protocol=ssl\n" + lines);
            try (KafkaMirrorSourceClient cluster = new KafkaMirrorSourceClient(
                    source, new MirrorClientConfigReader(Optional.of(files.toString())).read(source))) {
                cluster.await(cluster.view());
            }
        });
    }
}
