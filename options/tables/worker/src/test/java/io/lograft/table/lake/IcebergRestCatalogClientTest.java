package io.lograft.table.lake;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpExchange;
import io.lograft.cli.table.IcebergTableDestination;
import io.lograft.cli.table.IcebergTableKind;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.exceptions.RESTException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class IcebergRestCatalogClientTest {
    private final TestLake lake = new TestLake();
    private final AtomicInteger validToken = new AtomicInteger();
    private volatile boolean isSignInDown;
    private volatile boolean needsToken = true;
    private volatile int rejection = 401;

    @AutoClose
    private final LoadBalancedServer server = LoadBalancedServer.start(this::answer);

    private IcebergTableCatalog catalog() throws IOException {
        lake.load();
        return new IcebergRestCatalogClient(
                lake,
                new IcebergTableDestination(Optional.empty(), Optional.of(server.url()), "shop"),
                "orders",
                IcebergTableKind.APPEND,
                Map.of("credential", "worker:secret"));
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 403, 419})
    void aRejectedTokenLeadsToANewSignIn(int status) throws IOException {
        rejection = status;
        try (IcebergTableCatalog catalog = catalog()) {
            catalog.load(TestLake.ORIGIN);
            validToken.incrementAndGet();
            assertThat(catalog.load(TestLake.ORIGIN).rowCount()).isZero();

            validToken.incrementAndGet();
            isSignInDown = true;
            assertThatThrownBy(() -> catalog.load(TestLake.ORIGIN)).isInstanceOf(RESTException.class);
            isSignInDown = false;
            assertThat(catalog.load(TestLake.ORIGIN).rowCount()).isZero();
        }
    }

    @Test
    void aLoadOutlastsAClosedConnection() throws IOException {
        try (IcebergTableCatalog catalog = catalog()) {
            catalog.load(TestLake.ORIGIN);
            server.dropNext(".*");

            assertThat(catalog.load(TestLake.ORIGIN).rowCount()).isZero();
        }
    }

    /** The request for a token has the secret in its body, which a client sends again after the status 307. */
    @ParameterizedTest
    @CsvSource({"POST .*/tokens, 307", "GET .*/config, 301", "GET .*/orders, 302"})
    void noRequestIsSentOnToAnotherHost(String requests, int status) throws IOException {
        List<String> arrived = new CopyOnWriteArrayList<>();
        try (LoadBalancedServer other = LoadBalancedServer.start(exchange -> {
                    arrived.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    send(exchange, 404, "{}");
                });
                IcebergTableCatalog catalog = catalog()) {
            server.redirect(requests, status, other.url());

            Throwable failure = catchThrowable(() -> catalog.load(TestLake.ORIGIN));

            assertThat(arrived).isEmpty();
            assertThat(failure).rootCause().hasMessageContaining("redirects to " + other.url() + " (status " + status);
        }
    }

    /** A client that follows one of these repeats the commit as a GET, which an open catalog answers with 200. */
    @ParameterizedTest
    @ValueSource(ints = {301, 302, 303})
    void aRedirectedCommitFails(int status) throws IOException {
        needsToken = false;
        try (IcebergTableCatalog catalog = catalog()) {
            IcebergTable table = catalog.load(TestLake.ORIGIN);
            server.redirect("POST .*/orders", status, "/moved");

            assertThatThrownBy(() -> TestLake.appendUpTo(table, 2)).hasStackTraceContaining("redirects to");
        }
    }

    /** A load balancer's sign-in page may answer 404, which must not lead to a new table. */
    @Test
    void aRedirectOnTheSameHostIsNoMissingTable() throws IOException {
        try (IcebergTableCatalog catalog = catalog()) {
            server.redirect("GET /v1/.*/orders", 302, "/sign-in");

            assertThatThrownBy(() -> catalog.load(TestLake.ORIGIN)).rootCause().hasMessageContaining("redirects to");
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String authorization = exchange.getRequestHeaders().getFirst("Authorization");
        if (path.startsWith("/sign-in")) {
            send(exchange, 404, "{}");
        } else if (path.endsWith("/tokens")) {
            send(
                    exchange,
                    isSignInDown ? 500 : 200,
                    "{\"token_type\":\"bearer\",\"access_token\":\"t" + validToken + "\"}");
        } else if (needsToken && !("Bearer t" + validToken).equals(authorization)) {
            send(exchange, rejection, "{}");
        } else if (path.endsWith("/config")) {
            send(exchange, 200, "{\"defaults\":{},\"overrides\":{}}");
        } else {
            String url = TestLake.LOCATION + "/metadata/v1.metadata.json";
            send(
                    exchange,
                    200,
                    "{\"metadata-location\":\"" + url + "\",\"metadata\":" + new String(lake.files.get(url), UTF_8)
                            + "}");
        }
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
