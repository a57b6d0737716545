package io.lograft.table.lake;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import io.lograft.broker.remote.s3.AwsKeys;
import io.lograft.broker.text.JsonTrees;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.inmemory.InMemoryCatalog;
import org.apache.iceberg.rest.CatalogHandlers;
import org.apache.iceberg.rest.RESTCatalogProperties;
import org.apache.iceberg.rest.credentials.ImmutableCredential;
import org.apache.iceberg.rest.requests.CreateTableRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequestParser;
import org.apache.iceberg.rest.responses.LoadTableResponse;
import org.apache.iceberg.rest.responses.LoadTableResponseParser;

/**
 * Stands in for a catalog in AWS and for its bucket, on one port of the loopback address. Both check each request's
 * signature. Each load of the table shop.orders hands out the present keys for the bucket.
 */
final class CloudCatalogStandIn implements AutoCloseable {
    static final String REGION = "eu-west-1";
    static final AwsKeys CATALOG_KEYS = new AwsKeys("WORKER", "worker-secret", Optional.of("worker-token"));

    /** As in Amazon S3 Tables, the prefix of the paths has characters that are encoded. */
    private static final String PREFIX = "arn%3Aaws%3As3tables%3Abucket%2Flake";

    private static final TableIdentifier TABLE = TableIdentifier.of("shop", "orders");

    /** Where the answer has the bucket's keys. */
    enum Vending {
        STORAGE_CREDENTIALS,
        TABLE_CONFIG,
        NOWHERE
    }

    volatile Vending vending = Vending.STORAGE_CREDENTIALS;
    final Map<String, byte[]> objects = new ConcurrentHashMap<>();

    private final InMemoryCatalog catalog = new InMemoryCatalog();
    private final AtomicInteger keyCount = new AtomicInteger();
    final LoadBalancedServer balancer = LoadBalancedServer.start(this::route);

    CloudCatalogStandIn() {
        catalog.initialize("stand-in", Map.of("warehouse", "s3://lake"));
        catalog.createNamespace(TABLE.namespace());
    }

    private void route(HttpExchange exchange) throws IOException {
        if (exchange.getRequestURI().getPath().startsWith("/lake/")) {
            serve(exchange, new SigV4Checker("s3", REGION, bucketKeys()), this::ofBucket);
        } else {
            serve(exchange, new SigV4Checker("glue", REGION, CATALOG_KEYS), this::ofCatalog);
        }
    }

    String url() {
        return balancer.url();
    }

    void expireBucketKeys() {
        keyCount.incrementAndGet();
    }

    private AwsKeys bucketKeys() {
        return new AwsKeys("TABLE" + keyCount, "secret" + keyCount, Optional.of("token" + keyCount));
    }

    private record Answer(int status, String text) {}

    private static void serve(
            HttpExchange exchange, SigV4Checker checker, BiFunction<HttpExchange, byte[], Answer> service)
            throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            Answer answer = checker.accepts(exchange, body)
                    ? service.apply(exchange, body)
                    : new Answer(403, "{\"message\":\"The signature does not match.\"}");
            byte[] bytes = answer.text().getBytes(checker.service().equals("s3") ? StandardCharsets.ISO_8859_1 : UTF_8);
            exchange.sendResponseHeaders(answer.status(), bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private Answer ofCatalog(HttpExchange request, byte[] body) {
        String json = new String(body, UTF_8);
        return switch (request.getRequestMethod() + " "
                + request.getRequestURI().getRawPath().replace("/v1/" + PREFIX + "/namespaces/shop", "~")) {
            // A worker must not let the catalog choose the source of its keys.
            case "GET /v1/config" ->
                new Answer(
                        200,
                        "{\"defaults\":{},\"overrides\":{\"prefix\":\"" + PREFIX + "\",\""
                                + SigV4AuthManager.CREDENTIALS + "\":\"file:/missing\"}}");
            case "GET ~" -> new Answer(200, "{\"namespace\":[\"shop\"],\"properties\":{}}");
            case "POST ~/tables" ->
                withKeys(request, CatalogHandlers.createTable(catalog, TABLE.namespace(), createRequestIn(json)));
            case "GET ~/tables/orders" ->
                catalog.tableExists(TABLE)
                        ? withKeys(
                                request,
                                CatalogHandlers.loadTable(catalog, TABLE, RESTCatalogProperties.SnapshotMode.ALL))
                        : new Answer(
                                404,
                                "{\"error\":{\"message\":\"none\",\"type\":\"NoSuchTableException\",\"code\":404}}");
            case "POST ~/tables/orders" ->
                new Answer(
                        200,
                        LoadTableResponseParser.toJson(
                                CatalogHandlers.updateTable(catalog, TABLE, UpdateTableRequestParser.fromJson(json))));
            default -> new Answer(400, request.getRequestURI().toString());
        };
    }

    private static CreateTableRequest createRequestIn(String text) {
        JsonNode json = JsonTrees.parse(text);
        CreateTableRequest.Builder request = CreateTableRequest.builder()
                .withName(JsonTrees.text(json.get("name")))
                .withSchema(SchemaParser.fromJson(json.get("schema").toString()));
        json.get("properties").forEachEntry((name, value) -> request.setProperty(name, JsonTrees.text(value)));
        return request.build();
    }

    private Answer withKeys(HttpExchange request, LoadTableResponse table) {

        Map<String, String> keys = Map.of(
                "s3.access-key-id", bucketKeys().id(),
                "s3.secret-access-key", bucketKeys().secret(),
                "s3.session-token", bucketKeys().sessionToken().orElseThrow());
        LoadTableResponse.Builder answer = LoadTableResponse.builder()
                .withTableMetadata(table.tableMetadata())
                .addAllConfig(Map.of("s3.endpoint", url(), "client.region", REGION));
        boolean isAsked =
                "vended-credentials".equals(request.getRequestHeaders().getFirst("X-Iceberg-Access-Delegation"));
        if (isAsked && vending == Vending.TABLE_CONFIG) {
            answer.addAllConfig(keys);
        } else if (isAsked && vending == Vending.STORAGE_CREDENTIALS) {
            answer.addCredential(ImmutableCredential.builder()
                            .prefix("s3://lake/shop/orders")
                            .config(keys)
                            .build())
                    .addCredential(ImmutableCredential.builder()
                            .prefix("s3")
                            .config(Map.of("s3.access-key-id", "OTHER", "s3.secret-access-key", "other"))
                            .build());
        }
        return new Answer(200, LoadTableResponseParser.toJson(answer.build()));
    }

    /** Its files are so small that each range is a whole file. */
    private Answer ofBucket(HttpExchange request, byte[] body) {
        String key = request.getRequestURI().getPath();
        request.getResponseHeaders().add("ETag", "\"0\"");
        if (request.getRequestMethod().equals("PUT")) {
            objects.put(key, body);
        } else if (request.getRequestMethod().equals("GET")) {
            return new Answer(200, new String(objects.get(key), StandardCharsets.ISO_8859_1));
        }
        return new Answer(200, "");
    }

    @Override
    public void close() throws IOException {
        balancer.close();
        catalog.close();
    }
}
