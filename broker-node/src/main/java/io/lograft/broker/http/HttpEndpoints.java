package io.lograft.broker.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.lograft.broker.access.RefusedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@code /healthz} (200 while the process works), {@code /readyz} (200 once it serves, else 503 with the reason),
 * {@code /metrics}, and the console at all other paths.
 *
 * <p>Reads requests and answers on the threads of the executor given; the suppliers are asked on these. A
 * thread waits for its client, so there must be enough of them.
 */
public final class HttpEndpoints implements AutoCloseable {

    /** A state that is fine, or not, and one line for people. */
    public record State(boolean isFine, String text) {}

    /** How much {@code /metrics} tells; topics are there by {@code ?detail=topic}. */
    public enum Detail {
        BROKER,
        TOPICS
    }

    /**
     * How long a client may take to send its request; the server waits for ever by default. A client that sends half a
     * request and falls silent, such as a prober that speaks TLS, would keep its connection and its thread.
     */
    private static final String REQUEST_SECONDS_MAX = "5";

    /** As many connections as the front lets in may be carried here at once. */
    private static final int BACKLOG = 128;

    static {
        // Read once by the JDK's server, when its first one is made.
        System.setProperty(
                "sun.net.httpserver.maxReqTime",
                System.getProperty("sun.net.httpserver.maxReqTime", REQUEST_SECONDS_MAX));
        // A client that does not read its answer would keep it in memory for ever.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "60");
        // As much as gRPC takes; the default is six times that for each connection.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqHeaderSize", Integer.toString(64 << 10));
        // Head and body of an answer are written one by one; the body would wait 40 ms for an acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final HttpServer server;

    /** Listens at the address (port 0: any free one) and serves. */
    public HttpEndpoints(
            InetSocketAddress address,
            Executor threads,
            Supplier<State> health,
            Supplier<State> readiness,
            Function<Detail, String> metrics,
            Consumer<HttpExchange> admitToMetrics,
            HttpHandler console)
            throws IOException {
        server = HttpServer.create(address, BACKLOG);
        server.setExecutor(threads);
        server.createContext("/healthz", exchange -> answer(exchange, "/healthz", health.get()));
        server.createContext("/readyz", exchange -> answer(exchange, "/readyz", readiness.get()));
        server.createContext("/metrics", exchange -> {
            try {
                admitToMetrics.accept(exchange);
                answer(exchange, "/metrics", 200, "text/plain; version=0.0.4", metrics.apply(detail(exchange)));
            } catch (RefusedException refused) {
                exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"Lograft\", charset=\"UTF-8\"");
                exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
                answer(
                        exchange,
                        "/metrics",
                        Visitors.status(refused.refusal().code()),
                        "text/plain; charset=utf-8",
                        refused.getMessage() + "\n");
            }
        });
        server.createContext("/", console);
        server.start();
    }

    /** The port that it listens at. */
    public int port() {
        return server.getAddress().getPort();
    }

    private static Detail detail(HttpExchange exchange) {
        String query = "&" + exchange.getRequestURI().getRawQuery() + "&";
        return query.contains("&detail=topic&") ? Detail.TOPICS : Detail.BROKER;
    }

    private static void answer(HttpExchange exchange, String path, State state) throws IOException {
        answer(exchange, path, state.isFine() ? 200 : 503, "text/plain; charset=utf-8", state.text() + "\n");
    }

    private static void answer(HttpExchange exchange, String path, int status, String type, String text)
            throws IOException {
        try (exchange) {
            String method = exchange.getRequestMethod();
            boolean isFound = exchange.getRequestURI().getPath().equals(path);
            boolean isRead = method.equals("GET") || method.equals("HEAD");
            byte[] body = (isFound ? isRead ? text : "only GET and HEAD are served here\n" : "not found\n")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", isFound && isRead ? type : "text/plain");
            int code = isFound ? isRead ? status : 405 : 404;
            if (method.equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length));
                exchange.sendResponseHeaders(code, -1);
                return;
            }
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
