package io.lograft.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.TlsFiles;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", call -> {
                    shown.add(call.getRequestHeaders().getFirst("Authorization"));
                    Files.writeString(token, "second");
                    call.sendResponseHeaders(shown.size() == 1 ? 503 : 200, 2);
                    call.getResponseBody().write(new byte[] {'{', '}'});
                    call.close();
                });
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.start();
        try {
            KubernetesApi api = KubernetesApi.of(
                    account,
                    Map.of(
                            "KUBERNETES_SERVICE_HOST",
                            "127.0.0.1",
                            "KUBERNETES_SERVICE_PORT",
                            Integer.toString(server.getAddress().getPort())));
            AddVotersCommand.awaitRollout(api, "shop", 0, new PrintStream(OutputStream.nullOutputStream()));
        } finally {
            server.stop(0);
        }

        assertThat(shown).containsExactly("Bearer first", "Bearer second");
    }
}
