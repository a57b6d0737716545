package io.lograft.broker.console;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.gateway.OwnClients;
import io.lograft.broker.gateway.ReadBudget;
import io.lograft.broker.http.Visitors;
import io.lograft.broker.transport.Origins;
import io.lograft.cli.Json;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the console's files and its JSON below {@code /api/}. Blocks; safe for use by several threads. */
public final class ConsoleHandler implements HttpHandler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleHandler.class);
    private static final Set<String> CHANGES = Set.of("/api/reset", "/api/sign-in", "/api/sign-out");
    private static final String WHO_CHANGES =
            "changes are allowed only from a browser on the broker's machine, or after signing in";
    private static final long TURN_SECONDS_MAX = 10;
    /** An answer takes memory until it is sent, which the broker needs for its clients. */
    private static final int REQUESTS_MAX = 4;

    private static final Pattern FILE = Pattern.compile("/[a-z]+\\.(html|js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");
    /** Only our own files, and no way for a script to turn a text into markup. */
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

    private record Answer(int status, String type, String body) {
        static Answer json(Object document) {
            return new Answer(200, "application/json", Json.write(document));
        }

        static Answer refusal(int status, String why) {
            return new Answer(status, "text/plain", why + "\n");
        }
    }

    private final ConsoleAccess access;
    private final Visitors visitors;
    private final UserClients clients;
    private final ReadBudget reading;
    private final Semaphore requests = new Semaphore(REQUESTS_MAX, true);
    private final Semaphore scans = new Semaphore(1, true);

    /** Connects to its broker's gRPC address at the first request. */
    public ConsoleHandler(ConsoleAccess access, Visitors visitors, OwnClients own, ReadBudget reading) {
        this.reading = reading;
        this.access = access;
        this.visitors = visitors;
        this.clients = new UserClients(own);
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Origins.Origin origin = visitors.origin(exchange);
            ConsoleAccess.Visit visit = new ConsoleAccess.Visit(
                    origin.client().getAddress(),
                    origin.server().getAddress(),
                    exchange.getRequestHeaders(),
                    origin.session().isPresent());
            String path = exchange.getRequestURI().getPath();
            Optional<Answer> refusal = refusal(exchange.getRequestMethod(), path, visit);
            if (refusal.isPresent()) {
                send(exchange, refusal.get());
            } else if (path.startsWith("/api/")) {
                serve(exchange, path, visit);
            } else {
                send(exchange, file(path.equals("/") ? "/index.html" : path));
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve(HttpExchange exchange, String path, ConsoleAccess.Visit visit)
            throws IOException, InterruptedException {
        try {
            if (path.equals("/api/sign-out")) {
                visitors.endSession(exchange);
                send(exchange, Answer.json(Json.object()));
                return;
            }
            Caller caller = visitors.caller(exchange);
            Identity who = caller.identity();
            boolean mayChange = !who.isAnonymous() || access.mayChange(visit);
            if (path.equals("/api/sign-in")) {
                visitors.beginSession(exchange, who);
                send(exchange, Answer.json(Json.object()));
            } else if (path.equals("/api/access")) {
                send(
                        exchange,
                        Answer.json(Json.object("mayChange", mayChange, "user", who.isAnonymous() ? "" : who.name())));
            } else if (CHANGES.contains(path) && !mayChange) {
                send(exchange, Answer.refusal(403, WHO_CHANGES));
            } else {
                sendInTurn(exchange, path, caller);
            }
        } catch (RefusedException refused) {
            send(exchange, Answer.refusal(Visitors.status(refused.refusal().code()), refused.getMessage()));
        }
    }

    private void sendInTurn(HttpExchange exchange, String path, Caller caller)
            throws IOException, InterruptedException {
        Semaphore turns = path.equals("/api/records") ? scans : requests;
        if (!turns.tryAcquire(TURN_SECONDS_MAX, TimeUnit.SECONDS)) {
            send(
                    exchange,
                    Answer.refusal(
                            503, "BUSY: the console works on " + REQUESTS_MAX + " requests and one search at a time"));
            return;
        }
        try {
            send(
                    exchange,
                    orRefusal(() ->
                            page(path, Query.parse(exchange.getRequestURI().getRawQuery()), caller)));
        } finally {
            turns.release();
        }
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", answer.type() + "; charset=utf-8");
        headers.set("Content-Security-Policy", POLICY);
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Cache-Control", "no-store");
        byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
        boolean isHead = exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(answer.status(), isHead ? -1 : body.length);
        if (!isHead) {
            exchange.getResponseBody().write(body);
        }
    }

    private Optional<Answer> refusal(String method, String path, ConsoleAccess.Visit visit) {
        List<String> methods = CHANGES.contains(path) ? List.of("POST") : List.of("GET", "HEAD");
        if (!access.isEnabled()) {
            return Optional.of(Answer.refusal(404, "the console is off: console.enable=false"));
        }
        if (!methods.contains(method)) {
            return Optional.of(Answer.refusal(405, "served here: " + String.join(", ", methods)));
        }
        if (visitors.isEnforcing() && !visit.isEncrypted()) {
            return Optional.of(Answer.refusal(403, "the console needs TLS: https://" + visit.host() + "/"));
        }
        if (!access.mayRead(visit)) {
            return Optional.of(
                    Answer.refusal(403, "this listener serves only this machine; use localhost or its IP address"));
        }
        return CHANGES.contains(path) && !access.isFromConsole(visit)
                ? Optional.of(Answer.refusal(403, WHO_CHANGES))
                : Optional.empty();
    }

    private static Answer file(String path) throws IOException {
        Matcher name = FILE.matcher(path);
        try (InputStream in = name.matches() ? ConsoleHandler.class.getResourceAsStream("/console" + path) : null) {
            return in == null
                    ? Answer.refusal(404, "not found")
                    : new Answer(200, TYPES.get(name.group(1)), new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static Answer orRefusal(Supplier<Answer> work) {
        try {
            return work.get();
        } catch (LograftException failed) {
            return Answer.refusal(Visitors.status(failed.code()), failed.getMessage());
        } catch (IllegalArgumentException wrong) {
            return Answer.refusal(400, "INVALID_REQUEST: " + wrong.getMessage());
        } catch (RuntimeException broken) {
            // The top frame: the JDK's server would close the connection without a word.
            LOG.warn("a request of the console failed", broken);
            return Answer.refusal(500, "INTERNAL: " + broken);
        }
    }

    private Answer page(String path, Query query, Caller caller) {
        Lograft cluster = clients.of(caller.identity());
        Admin admin = cluster.admin();
        ClusterPages brokers = new ClusterPages(admin, query);
        TopicPages topics = new TopicPages(admin, caller.gatekeeper().image(), caller, query);
        GroupPages groups = new GroupPages(admin.groups(), caller, query);
        return switch (path) {
            case "/api/cluster" -> Answer.json(brokers.cluster());
            case "/api/broker" -> Answer.json(brokers.broker());
            case "/api/events" -> Answer.json(brokers.events());
            case "/api/topics" -> Answer.json(topics.topics());
            case "/api/topic" -> Answer.json(topics.topic());
            case "/api/moves" -> Answer.json(topics.moves());
            case "/api/records" -> {
                try (ReadBudget.Reading memory = reading.open(Tenant.of(caller.identity()))) {
                    yield Answer.json(new RecordScan(cluster, query, memory).run());
                }
            }
            case "/api/groups" -> Answer.json(groups.list());
            case "/api/group" -> Answer.json(groups.group());
            case "/api/reset-plan" -> Answer.json(groups.resetPlan());
            case "/api/reset" -> Answer.json(groups.reset());
            default -> Answer.refusal(404, "not found");
        };
    }

    @Override
    public void close() {
        clients.close();
    }
}
