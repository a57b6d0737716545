package io.lograft.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.TlsFiles;
import io.lograft.testing.LoadBalancedServer;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class AddVotersCommandTest {
    @Test
    @Tag("slow")
    void theWaitOutlastsAFailedCallAndItsToken(@TempDir Path account) throws Exception {
        CertificateAuthorityDirectory files = new CertificateAuthorityDirectory(account);
        files.create(Map.of(1, List.of()), CertificateAuthorityDirectory.VALIDITY);
        Files.writeString(account.resolve("namespace"), "logs");
        Path token = Files.writeString(account.resolve("token"), "first");
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {new LiveKeys(new TlsFiles(files.broker(1), content -> {})::content)}, null, null);
        List<String> shown = new CopyOnWriteArrayList<>();
        LoadBalancedServer server = LoadBalancedServer.startWithTls(new HttpsConfigurator(tls), call -> {
            shown.add(call.getRequestHeaders().getFirst("Authorization"));
            Files.writeString(token, "second");
            call.sendResponseHeaders(shown.size() == 1 ? 503 : 200, 2);
            call.getResponseBody().write(new byte[] {'{', '}'});
            call.close();
        });
        try (server) {
            KubernetesApi api = KubernetesApi.of(
                    account,
                    Map.of(
                            "KUBERNETES_SERVICE_HOST",
                            "127.0.0.1",
                            "KUBERNETES_SERVICE_PORT",
                            Integer.toString(server.port())));
            server.dropNext(".*");
            AddVotersCommand.awaitRollout(api, "shop", 0, new PrintStream(OutputStream.nullOutputStream()));

            server.redirect(".*/pods/.*", 302, server.url() + "/moved");
            assertThatThrownBy(() -> api.isReady("shop-0")).hasMessageContaining("status 302");
        }

        assertThat(shown).containsExactly("Bearer first", "Bearer second");
    }
}
