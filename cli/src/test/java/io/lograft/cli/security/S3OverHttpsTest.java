package io.lograft.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.s3.S3Store;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.LiveTrust;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.TlsFiles;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The S3 client against a server whose certificate comes from a private CA. This package can issue certificates. */
final class S3OverHttpsTest {
    private static final String PASSWORD = "changeit";

    private final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    private final Properties before = (Properties) System.getProperties().clone();
    private Path root;
    private Path authority;
    private LoadBalancedServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        root = directory;
        CertificateAuthorityDirectory issued = new CertificateAuthorityDirectory(root.resolve("issued"));
        issued.create(Map.of(1, List.of("127.0.0.1")), Duration.ofDays(1));
        authority = issued.broker(1).resolve("ca.crt");
        TlsFiles own = new TlsFiles(issued.broker(1), content -> {});
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {new LiveKeys(own::content)}, new TrustManager[] {new LiveTrust(own::content)}, null);
        server = LoadBalancedServer.startWithTls(new HttpsConfigurator(tls), this::answer);
    }

    @AfterEach
    void stop() {
        System.setProperties(before);
        server.close();
    }

    @Test
    @Tag("slow")
    void theStoreIsUsedOnceItsAuthorityIsInTheTrustStore() throws Exception {
        try (ObjectStore store = open()) {
            assertThatThrownBy(() -> store.get("a"))
                    .hasMessageContaining("the store's certificate is not trusted")
                    .hasMessageEndingWith("-Djavax.net.ssl.trustStore=FILE");
        }

        System.setProperty("javax.net.ssl.trustStore", trustStore().toString());
        System.setProperty("javax.net.ssl.trustStorePassword", PASSWORD);
        try (ObjectStore store = open()) {
            store.put("a", List.of(StandardCharsets.UTF_8.encode("hello")));

            assertThat(store.get("a")).asString(StandardCharsets.UTF_8).isEqualTo("hello");
            assertThat(objects).containsOnlyKeys("/history/a");
        }
    }

    private ObjectStore open() throws IOException {
        Path keys = Files.writeString(root.resolve("keys"), "ID:SECRET");
        return S3Store.open(
                "s3://history",
                CloudStoreSettings.pathStyle(Optional.of(server.url()), Optional.empty(), Optional.of("file:" + keys)));
    }

    private Path trustStore() throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("own", Pem.certificates(authority).getFirst());
        Path file = root.resolve("trusted.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            trusted.store(out, PASSWORD.toCharArray());
        }
        return file;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (exchange.getRequestMethod().equals("PUT")) {
                objects.put(path, exchange.getRequestBody().readAllBytes());
                exchange.getResponseHeaders().add("ETag", "\"1\"");
                exchange.sendResponseHeaders(200, -1);
            } else {
                exchange.sendResponseHeaders(200, objects.get(path).length);
                exchange.getResponseBody().write(objects.get(path));
            }
        }
    }
}
