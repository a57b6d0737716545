package io.lograft.broker.app.schema.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import io.lograft.broker.app.schema.SchemaRegistryUrl;
import io.lograft.broker.schema.ExternalSchemaRegistry;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.LiveTrust;
import io.lograft.client.tls.TlsFiles;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The registry's client against a server with TLS. It is in this package, which can issue certificates. */
@Tag("slow")
final class HttpRegistryTest {
    private CertificateAuthorityDirectory issued;
    private Path files;
    private LoadBalancedServer server;
    private String url;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        issued = new CertificateAuthorityDirectory(root.resolve("issued"));
        issued.create(Map.of(1, List.of("127.0.0.1")), Duration.ofDays(1));
        files = Files.createDirectory(root.resolve("client"));
        Files.copy(issued.broker(1).resolve("ca.crt"), files.resolve("ca.crt"));
        TlsFiles own = new TlsFiles(issued.broker(1), content -> {});
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {new LiveKeys(own::content)}, new TrustManager[] {new LiveTrust(own::content)}, null);
        HttpsConfigurator wantingCertificates = new HttpsConfigurator(tls) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters wanting = tls.getDefaultSSLParameters();
                wanting.setWantClientAuth(true);
                parameters.setSSLParameters(wanting);
            }
        };
        server = LoadBalancedServer.startWithTls(wantingCertificates, HttpRegistryTest::answer);
        url = server.url();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void signsInWithWhatTheDirectoryHas() throws IOException {
        assertThatThrownBy(() -> registry(url).fetch("/login")).hasMessageContaining("missing or wrong");
        Files.writeString(files.resolve("user"), "a\n");
        Files.writeString(files.resolve("password"), "b\n");
        assertThat(registry(url).fetch("/login")).isEqualTo("Basic YTpi");
        Files.writeString(files.resolve("token"), "t\n");
        assertThat(registry(url).fetch("/login")).isEqualTo("Bearer t");
        for (String name : List.of("tls.crt", "tls.key")) {
            Files.copy(issued.broker(1).resolve(name), files.resolve(name));
        }
        assertThat(registry(url).fetch("/certificate")).startsWith("CN=");
    }

    @Test
    void triesTheNextUrlAndPrintsNoPassword() throws IOException {
        String withPassword = url.replace("//", "//a:%62@");
        assertThat(registry(url + "," + withPassword + "/").fetch("/login")).isEqualTo("Basic YTpi");
        server.dropNext(".*");
        assertThat(registry(withPassword).fetch("/login")).isEqualTo("Basic YTpi");
        server.redirect("GET /moved", 302, url + "/login");
        assertThatThrownBy(() -> registry(withPassword).fetch("/moved"))
                .hasMessageContaining("at " + url + " cannot")
                .hasMessageContaining("redirects are not followed");
    }

    @Test
    void tellsADenialFromOtherFailures() throws IOException {
        assertThatThrownBy(() -> registry(url).fetch("/login")).isNotInstanceOf(ExternalSchemaRegistry.Denied.class);
        Files.writeString(files.resolve("token"), "t");
        assertThatThrownBy(() -> registry(url).fetch("/denied")).isInstanceOf(ExternalSchemaRegistry.Denied.class);
    }

    @Test
    void saysWhichFileIsMissing() throws IOException {
        Files.delete(files.resolve("ca.crt"));
        assertThatThrownBy(() -> registry(url).fetch("/login")).hasMessageContaining("not trusted; put its authority");
        Files.delete(files);
        assertThatThrownBy(() -> registry(url).fetch("/login")).hasMessageContaining("there is no directory");
    }

    @Test
    void takesFilesAsWindowsSavesThem() throws IOException {
        Map<String, String> texts =
                Map.of("user", "a\n", "password", "b", "ca.crt", Files.readString(files.resolve("ca.crt")));
        for (Map.Entry<String, String> text : texts.entrySet()) {
            Files.writeString(
                    files.resolve(text.getKey()), "\ufeff" + text.getValue().replace("\n", "\r\n"));
        }
        assertThat(registry(url).fetch("/login")).isEqualTo("Basic YTpi");

        Files.writeString(files.resolve("password"), "gr\u00fcn", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> registry(url).fetch("/login"))
                .hasMessageEndingWith("password is not UTF-8 text; save it as UTF-8");
    }

    private SchemaRegistryHttpClient registry(String urls) {
        return new SchemaRegistryHttpClient(SchemaRegistryUrl.parseAll(urls), Optional.of(files));
    }

    private static void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String body = path.equals("/certificate")
                    ? ((HttpsExchange) exchange)
                            .getSSLSession()
                            .getPeerPrincipal()
                            .getName()
                    : exchange.getRequestHeaders().getFirst("Authorization");
            int status = path.equals("/denied") ? 403 : 200;
            exchange.sendResponseHeaders(body == null ? 401 : status, 0);
            exchange.getResponseBody().write(String.valueOf(body).getBytes(StandardCharsets.UTF_8));
        }
    }
}
