package io.lograft.it.kubernetes;

import io.lograft.cli.security.CertificateIssuer;
import io.lograft.client.tls.Pem;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Etcd, the API server and the controllers of Kubernetes, on loopback. It enforces RBAC, and the strictest standard of pod
 * security in its one namespace. Safe for use by several threads once it is started.
 */
final class ControlPlane implements AutoCloseable {
    static final String NAMESPACE = "logs";
    static final String CORE = "/api/v1/namespaces/" + NAMESPACE;

    private static final Duration WAIT_MAX = Duration.ofMinutes(4);

    private final Path directory;
    private final int port = FreePorts.one();
    private final String token = UUID.randomUUID().toString();
    private final List<Process> processes = new ArrayList<>();
    private HttpClient client;

    ControlPlane(Path directory) {
        this.directory = directory;
    }

    void start() throws IOException, InterruptedException {
        String store = "http://127.0.0.1:" + FreePorts.one();
        String peers = "http://127.0.0.1:" + FreePorts.one();
        launch("etcd --data-dir etcd --unsafe-no-fsync --listen-client-urls " + store + " --advertise-client-urls "
                + store + " --listen-peer-urls " + peers + " --initial-advertise-peer-urls " + peers
                + " --initial-cluster default=" + peers);
        writeCredentials();
        launch("kube-apiserver --etcd-servers " + store + " --bind-address 127.0.0.1 --advertise-address 127.0.0.1"
                + " --secure-port " + port + " --endpoint-reconciler-type none --cert-dir certs"
                + " --authorization-mode RBAC --token-auth-file tokens.csv --service-account-key-file account.pub"
                + " --service-account-signing-key-file account.key --service-account-issuer " + server());
        Eventually.holds(WAIT_MAX, "the API server has made its certificate; see " + directory, () -> {
            client = HttpClient.newBuilder()
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .sslContext(trust())
                    .build();
            return true;
        });
        Eventually.holds(
                WAIT_MAX,
                "the API server is ready",
                () -> send("GET", "/readyz", "").statusCode() == 200);
        launch("kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0"
                + " --root-ca-file certs/apiserver.crt --controllers"
                + " statefulset,job,disruption,serviceaccount,root-ca-cert-publisher,garbagecollector");
        call("POST", "/api/v1/namespaces", """
                {"metadata": {"name": "%s", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}
                """.formatted(NAMESPACE));
    }

    private void writeCredentials() throws IOException {
        KeyPair keys = CertificateIssuer.newKeys();
        Files.writeString(
                directory.resolve("account.key"),
                Pem.block("PRIVATE KEY", keys.getPrivate().getEncoded()));
        Files.writeString(
                directory.resolve("account.pub"),
                Pem.block("PUBLIC KEY", keys.getPublic().getEncoded()));
        Files.writeString(directory.resolve("tokens.csv"), token + ",admin,1,system:masters\n");
        Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: admin, namespace: %s}}]
                users: [{name: admin, user: {token: %s}}]
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: certs/apiserver.crt}}]
                """.formatted(NAMESPACE, token, server()));
    }

    /** Without this process's variables, which may name another cluster. */
    private void launch(String commandLine) throws IOException {
        List<String> command = List.of(commandLine.split(" ", -1));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(command.get(0) + ".out").toFile());
        builder.environment().clear();
        processes.add(builder.start());
    }

    private SSLContext trust() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry(
                "ca", Pem.certificates(directory.resolve("certs/apiserver.crt")).get(1));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    int port() {
        return port;
    }

    private String server() {
        return "https://127.0.0.1:" + port;
    }

    Shell.Result helm(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("helm", "--kube-apiserver", server(), "--namespace", NAMESPACE));
        command.addAll(List.of(arguments));
        return Shell.inRoot()
                .with("KUBECONFIG", directory.resolve("kubeconfig").toString())
                .with("HOME", directory.toString())
                .run(WAIT_MAX, command.toArray(String[]::new));
    }

    /** The objects of one kind of the core API, such as "pods". */
    List<Manifest> all(String kind) throws IOException, InterruptedException {
        return call("GET", CORE + "/" + kind, "").list("items");
    }

    /** Fails unless the call succeeds. */
    Manifest call(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, body);
        if (response.statusCode() >= 300) {
            throw new IOException(method + " " + path + ": " + response.body());
        }
        return Manifest.parse(response.body());
    }

    HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server() + path))
                .timeout(Duration.ofMinutes(1))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        if (client != null) {
            client.shutdownNow();
        }
    }
}
