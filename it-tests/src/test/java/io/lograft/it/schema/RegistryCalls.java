package io.lograft.it.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.it.fixtures.ClusterProcesses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** Calls one broker's schema registry over HTTP, as a serializer does. */
public record RegistryCalls(HttpClient http, String url, Optional<String> authorization) {
    private static final HttpClient PLAIN =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A response. */
    public record Reply(int status, String body) {
        public JsonNode json() {
            assertThat(status).as(body).isEqualTo(200);
            return JsonTrees.parse(body);
        }

        public int id() {
            return JsonTrees.intOf(json().get("id"));
        }

        public String schema() {
            return JsonTrees.text(json().get("schema"));
        }
    }

    public static RegistryCalls of(ClusterProcesses brokers, int id) {
        return new RegistryCalls(PLAIN, "http://" + brokers.registryAddress(id), Optional.empty());
    }

    /** An Avro schema that differs for each label, and is compatible with all others of its kind. */
    public static String labelled(Object label) {
        return "{\"type\":\"string\",\"label\":\"" + label + "\"}";
    }

    /** A string as a serializer writes it for such a schema. */
    public static byte[] encoded(int id, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(6 + bytes.length)
                .put((byte) 0)
                .putInt(id)
                .put((byte) (2 * bytes.length))
                .put(bytes)
                .array();
    }

    public Reply register(String subject, String schema) throws IOException {
        ObjectNode body = JsonTrees.newObject();
        body.put("schema", schema);
        return send("POST", "/subjects/" + subject + "/versions", body.toString());
    }

    public Reply read(String path) throws IOException {
        return send("GET", path, "");
    }

    public Reply send(String method, String path, String body) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(1))
                .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        authorization.ifPresent(value -> request.header("Authorization", value));
        try {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Reply(response.statusCode(), response.body());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", interrupted);
        }
    }
}
