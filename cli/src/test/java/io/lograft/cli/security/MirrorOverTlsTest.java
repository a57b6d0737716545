package io.lograft.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.lograft.broker.app.MirrorClientConfigReader;
import io.lograft.broker.kafka.source.KafkaMirrorSourceClient;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.LiveTrust;
import io.lograft.client.tls.TlsFiles;
import io.lograft.metadata.command.Mirror;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror's PEM files against a socket that shakes hands and closes. This package can issue certificates. */
@Tag("slow")
final class MirrorOverTlsTest {
    private static final String OWN = "ssl.certificate.location=tls.crt\nssl.key.location=tls.key\n";

    private Path files;
    private SSLServerSocket listener;
    private FutureTask<String> client;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        CertificateAuthorityDirectory issued = new CertificateAuthorityDirectory(root.resolve("issued"));
        issued.create(Map.of(1, List.of("127.0.0.1")), Duration.ofDays(1));
        files = Files.createDirectory(root.resolve("mirrors"));
        for (String name : List.of("ca.crt", "tls.crt", "tls.key")) {
            String asOnWindows =
                    "\ufeff" + Files.readString(issued.broker(1).resolve(name)).replace("\n", "\r\n");
            Files.writeString(files.resolve(name), asOnWindows, StandardCharsets.UTF_16LE);
        }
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

    @ParameterizedTest
    @ValueSource(strings = {"ssl.ca.location=ca.crt", "ssl.truststore.location=ca.crt"})
    void theCertificatesBesideTheFileAreUsed(String authority) throws Exception {
        assertThat(connect(OWN + authority)).hasMessageContaining("has closed the connection");

        assertThat(client.get(1, TimeUnit.MINUTES)).startsWith("CN=");
    }

    @Test
    void theKeyForAnUnknownAuthorityIsNamed() {
        assertThat(connect(OWN))
                .hasMessageContaining("Name its CA with ssl.truststore.location or ssl.ca.location in kcat.conf");
    }

    private Throwable connect(String lines) {
        Mirror.Source source = new Mirror.Source("127.0.0.1:" + listener.getLocalPort(), "kcat.conf", "");
        return catchThrowable(() -> {
            Files.writeString(files.resolve(source.configFile()), "security.protocol=ssl\n" + lines);
            try (KafkaMirrorSourceClient cluster = new KafkaMirrorSourceClient(
                    source, new MirrorClientConfigReader(Optional.of(files.toString())).read(source))) {
                cluster.await(cluster.view());
            }
        });
    }
}
