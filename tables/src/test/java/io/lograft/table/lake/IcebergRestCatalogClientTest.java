package io.lograft.table.lake;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lograft.cli.table.IcebergTableDestination;
import io.lograft.cli.table.IcebergTableKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.exceptions.RESTException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IcebergRestCatalogClientTest {
    private final TestLake lake = new TestLake();
    private final AtomicInteger validToken = new AtomicInteger();
    private volatile boolean isSignInDown;

    @ParameterizedTest
    @ValueSource(ints = {401, 403, 419})
    @Tag("slow")
    void aRejectedTokenLeadsToANewSignIn(int rejection) throws IOException {
        lake.load();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> answer(exchange, rejection));
        server.start();
        IcebergTableDestination destination = new IcebergTableDestination(
                Optional.empty(),
                Optional.of("http://127.0.0.1:" + server.getAddress().getPort()),
                "shop");
        try (IcebergTableCatalog catalog = new IcebergRestCatalogClient(
                lake, destination, "orders", IcebergTableKind.APPEND, Map.of("credential", "worker:secret"))) {
            catalog.load(TestLake.ORIGIN);
            validToken.incrementAndGet();
            assertThat(catalog.load(TestLake.ORIGIN).rowCount()).isZero();

            validToken.incrementAndGet();
            isSignInDown = true;
            assertThatThrownBy(() -> catalog.load(TestLake.ORIGIN)).isInstanceOf(RESTException.class);
            isSignInDown = false;
            assertThat(catalog.load(TestLake.ORIGIN).rowCount()).isZero();
        } finally {
            server.stop(0);
        }
    }

    private void answer(HttpExchange exchange, int rejection) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (path.endsWith("/tokens")) {
            send(
                    exchange,
                    isSignInDown ? 500 : 200,
                    "{\"token_type\":\"bearer\",\"access_token\":\"t" + validToken + "\"}");
        } else if (!exchange.getRequestHeaders().getFirst("Authorization").equals("Bearer t" + validToken)) {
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
