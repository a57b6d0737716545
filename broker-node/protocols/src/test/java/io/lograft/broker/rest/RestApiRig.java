package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.api.access.InProcessGrpcInvoker;
import io.lograft.broker.api.access.RpcAccessRules;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.cluster.TopicWriteRules;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordFault;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;

/**
 * The REST API before a scripted simple API. Bodies are written with single quotes. Every response is also compared with
 * the OpenAPI file.
 */
abstract class RestApiRig {
    static final String JSON = "Content-Type: " + RestEmbeddedFormat.JSON.mediaType();
    static final String BINARY = "Content-Type: " + RestEmbeddedFormat.BINARY.mediaType();
    static final String READ = "GET /topics/t/partitions/0/records?offset=0";

    private final ClusterImage image = ClusterImage.empty().apply(1, List.of());
    private final BrokerResourcePools budgets = BrokerResourcePools.ofHeap(256 << 20);
    final BrokerAuthorizer authorizer =
            new BrokerAuthorizer(SecurityMode.OPEN, Set.of(), () -> image, line -> {}, Clock.SYSTEM);
    final ScriptedLog log = new ScriptedLog();
    final RestSkippedRecordCounter skipped = new RestSkippedRecordCounter(() -> 0);

    /** The rules of every topic, as this broker knows them. */
    Optional<TopicWriteRules> topic = topicWith(ProduceRules.of(1 << 20));

    Supplier<CompletableFuture<?>> barrier = () -> CompletableFuture.completedFuture(null);
    int countedViolations;
    boolean isCutOff;
    boolean hasLeft;
    List<RestApiRoute> routes;
    HttpRouter router = routerOf(log, RestApi.WRITE_ACCEPT_TIMEOUT);

    @AfterEach
    void noMemoryStaysTaken() {
        assertThat(budgets.responses().held()).isZero();
        assertThat(budgets.queuedRequests().held()).isZero();
    }

    /** Returns a topic with two partitions, which keeps records for a day. */
    static Optional<TopicWriteRules> topicWith(ProduceRules rules) {
        return Optional.of(new TopicWriteRules(2, Optional.empty(), rules, 86_400_000, false));
    }

    final HttpRouter routerOf(BindableService service, Duration feedingMax) {
        RestApi api = new RestApi(
                authorizer,
                new RestApi.Senders(
                        request -> CallerIdentity.anonymous("127.0.0.1"),
                        request -> request.header("Host").isEmpty()),
                new InProcessGrpcInvoker(List.of(service, log.metadata()), accessRules(), () -> isCutOff, feedingMax),
                new RestWriteEndpoints(
                        new RestRecordValidator(name -> topic, () -> barrier.get(), new MarkedValues(), Clock.SYSTEM),
                        (caller, schema, typeName) -> json -> encode(schema + typeName, json),
                        skipped),
                addedRoutes(),
                budgets);
        HttpRouter created = new HttpRouter(api, authorizer.requests(), budgets);
        api.addTo(created);
        routes = api.routes();
        return created;
    }

    /** The routes of the option that a subclass tests. It runs before the subclass's fields are set. */
    List<RestApiRoute> addedRoutes() {
        return List.of();
    }

    /** The same for the rules of the simple API's methods. */
    RpcAccessRules accessRules() {
        return new RpcAccessRules();
    }

    final void assertPagesAreRefused(String header) {
        for (RestApiRoute route : routes) {
            assertRefused(
                    ask(route.method() + " " + route.path().replaceAll("\\{\\w+}", "0"), "", header), 403, "web pages");
        }
    }

    /** Every schema takes objects, and marks them with a # and its name. */
    private static byte[] encode(String schema, String json) throws IOException {
        if (!json.startsWith("{")) {
            throw new IOException("does not fit");
        }
        return ("#" + schema + json).getBytes(StandardCharsets.UTF_8);
    }

    /** Accepts the values that {@link #encode} has marked. */
    private final class MarkedValues implements ProduceSchemaValidation {
        @Override
        public SchemaViolations check(String name, TopicSchemaValidationRules rules, RecordBatch batch) {
            List<RecordFault> faults = new ArrayList<>();
            RecordCursor cursor = batch.records();
            for (int index = 0; cursor.advance(); index++) {
                if (cursor.record().valueBuffer().get() != '#') {
                    faults.add(new RecordFault(index, "its value names no schema; use a serializer"));
                }
            }
            return new SchemaViolations(faults, faults.size(), false);
        }

        @Override
        public CompletableFuture<Void> catchUp() {
            throw new AssertionError("no violation was in doubt");
        }

        @Override
        public void count(
                String name, Optional<Caller> sender, TopicSchemaValidationRules rules, SchemaViolations faults) {
            countedViolations += faults.count();
        }
    }

    final void assertRefused(WebResponse response, int status, String cause) {
        assertThat(response.body()).contains(cause);
        assertThat(response.status()).isEqualTo(status);
        assertThat(log.requests).isEmpty();
    }

    final List<String> values() {
        return log.records.stream()
                .map(record -> record.getValue().toStringUtf8().replace('"', '\''))
                .toList();
    }

    static String quoted(String text) {
        return text.replace('\'', '"');
    }

    final WebResponse ask(String line, String body, String... headers) {
        return ask(line, ByteString.copyFromUtf8(quoted(body)), headers);
    }

    final WebResponse ask(String line, ByteString body, String... headers) {
        String[] words = line.split(" ", 2);
        Map<String, List<String>> byName = new HashMap<>();
        for (String header : headers) {
            String[] parts = header.split(": ", 2);
            byName.computeIfAbsent(parts[0].toLowerCase(Locale.ROOT), name -> new ArrayList<>())
                    .add(parts[1]);
        }
        InetAddress here = InetAddress.getLoopbackAddress();
        WebResponse response = router.serve(new WebRequest(
                words[0], words[1], byName, body, new WebRequest.Link(here, here, Optional.empty(), () -> hasLeft)));
        response.onEnd().run();
        routes.stream()
                .filter(route -> line.matches(
                        route.method() + " " + route.path().replaceAll("\\{\\w+}", "[^/?]+") + "/?(\\?.*)?"))
                .forEach(route -> OpenApiFile.assertDescribes(route, response));
        return response;
    }
}
