package io.lograft.cli.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.cli.CliFailure;
import io.lograft.client.tls.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * A minimal client of the Kubernetes API server, for the commands that the Helm chart runs in pods. A client library
 * would add more to the image than all commands together. It does not retry, because Kubernetes reruns a failed step.
 */
final class KubernetesApi implements KubernetesSecretStore {
    private static final int TIMEOUT_MS = 30_000;

    private final String server;
    private final String namespace;
    /** The kubelet replaces this file before the token in it expires. */
    private final Path token;

    private final SSLSocketFactory tls;
    /**
     * The secrets as last read or written. Each carries its version, so the server refuses to overwrite a newer one.
     */
    private final Map<String, ObjectNode> secrets = new HashMap<>();

    private KubernetesApi(String server, String namespace, Path token, SSLSocketFactory tls) {
        this.server = server;
        this.namespace = namespace;
        this.token = token;
        this.tls = tls;
    }

    static KubernetesApi of(Path account, Map<String, String> environment) throws IOException {
        String namespace = Files.readString(account.resolve("namespace")).strip();
        Path token = account.resolve("token");
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw new CliFailure("INVALID_CONFIG", "KUBERNETES_SERVICE_HOST is not set; this command runs in a pod");
        }
        String server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        return new KubernetesApi(server, namespace, token, trusting(Pem.certificates(account.resolve("ca.crt"))));
    }

    Optional<String> nodeLabel(String node, String label) throws IOException {
        ObjectNode found = call("GET", "/api/v1/nodes/" + node, Optional.empty())
                .orElseThrow(() -> new IOException("Kubernetes has no node " + node));
        return member(found, "metadata", "labels", label).map(JsonTrees::text);
    }

    /** How many pods a StatefulSet is meant to have; 0 if there is none. */
    int replicas(String statefulSet) throws IOException {
        return statefulSet(statefulSet)
                .map(found -> number(found, "spec", "replicas"))
                .orElse(0);
    }

    /** Returns whether a StatefulSet has its desired number of pods, all up to date and ready. */
    boolean isRolledOut(String statefulSet) throws IOException {
        ObjectNode found = statefulSet(statefulSet)
                .orElseThrow(() -> new IOException("Kubernetes has no StatefulSet " + statefulSet));
        return number(found, "status", "observedGeneration") == number(found, "metadata", "generation")
                && Stream.of("replicas", "updatedReplicas", "readyReplicas")
                        .allMatch(count -> number(found, "status", count) == number(found, "spec", "replicas"));
    }

    private Optional<ObjectNode> statefulSet(String name) throws IOException {
        return call("GET", "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name, Optional.empty());
    }

    /** Kubernetes leaves out a count of 0. */
    private static int number(ObjectNode object, String... path) {
        return member(object, path).map(JsonTrees::intOf).orElse(0);
    }

    /** Returns whether a pod is ready. A missing or terminating pod is not. */
    boolean isReady(String pod) throws IOException {
        return call("GET", inNamespace("pods/" + pod), Optional.empty())
                .filter(found -> member(found, "metadata", "deletionTimestamp").isEmpty())
                .flatMap(found -> member(found, "status", "conditions"))
                .stream()
                .flatMap(JsonNode::valueStream)
                .anyMatch(condition -> JsonTrees.text(condition.get("type")).equals("Ready")
                        && JsonTrees.text(condition.get("status")).equals("True"));
    }

    @Override
    public Map<String, String> read(String secret) throws IOException {
        Optional<ObjectNode> found = call("GET", inNamespace("secrets/" + secret), Optional.empty());
        found.ifPresent(object -> secrets.put(secret, object));
        Map<String, String> files = new TreeMap<>();
        found.flatMap(object -> member(object, "data"))
                .ifPresent(data -> data.forEachEntry((name, content) ->
                        files.put(name, new String(Base64.getDecoder().decode(JsonTrees.text(content)), UTF_8))));
        return files;
    }

    @Override
    public void write(String secret, Map<String, String> files) throws IOException {
        boolean exists = secrets.containsKey(secret);
        ObjectNode object = exists ? secrets.get(secret) : newSecret(secret);
        ObjectNode texts = JsonTrees.newObject();
        files.forEach(texts::put);
        object.set("stringData", texts);
        Optional<ObjectNode> written = exists
                ? call("PUT", inNamespace("secrets/" + secret), Optional.of(object))
                : call("POST", inNamespace("secrets"), Optional.of(object));
        secrets.put(secret, written.orElseThrow(() -> new IOException("secret " + secret + " was deleted meanwhile")));
    }

    private static ObjectNode newSecret(String name) {
        ObjectNode metadata = JsonTrees.newObject();
        metadata.put("name", name);
        ObjectNode secret = JsonTrees.newObject();
        secret.set("metadata", metadata);
        return secret;
    }

    private String inNamespace(String path) {
        return "/api/v1/namespaces/" + namespace + "/" + path;
    }

    /** Sends a request to the Kubernetes API server. Returns the response, or empty if the object does not exist. */
    private Optional<ObjectNode> call(String method, String path, Optional<ObjectNode> body) throws IOException {
        HttpsURLConnection connection =
                (HttpsURLConnection) URI.create(server + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setSSLSocketFactory(tls);
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestMethod(method);
        connection.setRequestProperty(
                "Authorization", "Bearer " + Files.readString(token).strip());
        connection.setRequestProperty("Accept", "application/json");
        try {
            return exchange(connection, body);
        } catch (IOException e) {
            throw new IOException("Kubernetes: " + method + " " + server + path + " failed: " + e.getMessage(), e);
        }
    }

    private static Optional<ObjectNode> exchange(HttpsURLConnection connection, Optional<ObjectNode> body)
            throws IOException {
        if (body.isPresent()) {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(JsonTrees.write(body.get()).getBytes(UTF_8));
            }
        }
        int status = connection.getResponseCode();
        boolean isDone = status < HttpURLConnection.HTTP_MULT_CHOICE;
        try (InputStream in = isDone ? connection.getInputStream() : connection.getErrorStream()) {
            String text = in == null ? "" : new String(in.readAllBytes(), UTF_8);
            if (status == HttpURLConnection.HTTP_NOT_FOUND) {
                return Optional.empty();
            }
            if (!isDone) {
                throw new IOException("status " + status + " " + text.strip());
            }
            return Optional.of(JsonTrees.parseObject(text));
        }
    }

    private static Optional<JsonNode> member(ObjectNode object, String... path) {
        JsonNode found = object;
        for (String name : path) {
            found = found.path(name);
        }
        return Optional.of(found).filter(value -> !value.isMissingNode() && !value.isNull());
    }

    private static SSLSocketFactory trusting(List<X509Certificate> authorities) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("the CA of Kubernetes cannot be used: " + e.getMessage(), e);
        }
    }
}
