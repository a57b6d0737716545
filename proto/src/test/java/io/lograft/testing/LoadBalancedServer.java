package io.lograft.testing;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves a stand-in for an outside HTTP service on loopback, with the habits of a load balancer in front of it. HTTP
 * clients have code for each habit that a plain server never reaches.
 *
 * <ul>
 *   <li>Each answer sets a cookie, as sticky sessions do.
 *   <li>Each answer has challenges. HTTP allows them with any status, and clients act on them with 401.
 *   <li>Every third answer announces that the connection closes.
 *   <li>A test can have requests {@linkplain #redirect redirected}, or a connection {@linkplain #dropNext closed}
 *       without an answer. These make a call fail, so the test chooses their time.
 * </ul>
 */
public final class LoadBalancedServer implements AutoCloseable {
    private static final int ANSWERS_PER_CLOSE = 3;

    private record Redirect(String requests, int status, String target) {}

    private final HttpServer server;
    private final HttpHandler service;
    private final AtomicInteger answerCount = new AtomicInteger();
    private final Set<String> drops = ConcurrentHashMap.newKeySet();
    private volatile Optional<Redirect> redirect = Optional.empty();

    private LoadBalancedServer(HttpServer server, HttpHandler service) {
        this.server = server;
        this.service = service;
        server.createContext("/", this::serve);
        server.start();
    }

    public static LoadBalancedServer start(HttpHandler service) {
        try {
            return new LoadBalancedServer(HttpServer.create(anyPort(), 0), service);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public static LoadBalancedServer startWithTls(HttpsConfigurator tls, HttpHandler service) throws IOException {
        HttpsServer server = HttpsServer.create(anyPort(), 0);
        server.setHttpsConfigurator(tls);
        return new LoadBalancedServer(server, service);
    }

    private static InetSocketAddress anyPort() {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /** Returns the scheme, the host and the port. */
    public String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + port();
    }

    /**
     * Redirects requests from now on, in place of any earlier redirect.
     *
     * @param requests a regular expression for the method and the path, such as {@code POST /v1/.*}
     * @param target what the new location has before the request's own path and query
     */
    public void redirect(String requests, int status, String target) {
        redirect = Optional.of(new Redirect(requests, status, target));
    }

    /**
     * Closes the connection of one request without an answer, as if its idle timeout had ended just then.
     *
     * @param request a regular expression for the method and the path
     */
    public void dropNext(String request) {
        drops.add(request);
    }

    private void serve(HttpExchange exchange) throws IOException {
        String request =
                exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
        if (drops.removeIf(request::matches)) {
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            throw new IOException("the JDK's server closes the connection of a handler that throws");
        }
        int number = answerCount.incrementAndGet();
        Headers headers = exchange.getResponseHeaders();
        headers.add("Set-Cookie", "route=" + number + "; Path=/; Expires=Fri, 01 Jan 2100 00:00:00 GMT; HttpOnly");
        headers.add("WWW-Authenticate", "Bearer realm=\"stand-in\", error=\"invalid_token\"");
        headers.add("WWW-Authenticate", "Basic realm=\"stand-in\"");
        if (number % ANSWERS_PER_CLOSE == 0) {
            headers.add("Connection", "close");
        }
        Optional<Redirect> due = redirect.filter(rule -> request.matches(rule.requests()));
        if (due.isEmpty()) {
            service.handle(exchange);
            return;
        }
        try (exchange) {
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            headers.add("Location", due.get().target() + exchange.getRequestURI());
            exchange.sendResponseHeaders(due.get().status(), -1);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
