package io.lograft.broker.remote.cloud;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** An HTTP server on loopback that records its requests, and gives the answers that a test has queued. */
public final class StubServer implements AfterEachCallback {
    /** A request, whose line has the method and the target, such as "GET /a?b". */
    public record Seen(String line, Headers headers, String body) {}

    /** What the stub does with one request. */
    public interface Reaction {
        void to(HttpExchange exchange) throws IOException;
    }

    public final List<Seen> requests = new CopyOnWriteArrayList<>();
    private final Queue<Reaction> reactions = new ConcurrentLinkedQueue<>();
    public final LoadBalancedServer balancer =
            LoadBalancedServer.start(exchange -> reactions.remove().to(exchange));

    public String address() {
        return "http://localhost:" + balancer.port();
    }

    /** Queues an answer. The headers are names and values in turn. */
    public void answers(int status, String body, String... headers) {
        reacts(exchange -> {
            requests.add(new Seen(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
            for (int i = 0; i < headers.length; i += 2) {
                exchange.getResponseHeaders().add(headers[i], headers[i + 1]);
            }
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
    }

    public void refuses(int status, String code, String message, String... headers) {
        answers(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>", headers);
    }

    public void reacts(Reaction reaction) {
        reactions.add(reaction);
    }

    public void stop() {
        balancer.close();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        stop();
    }
}
