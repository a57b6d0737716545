package io.lograft.broker.console;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.gateway.EmbeddedClientFactory;
import io.lograft.broker.gateway.EmbeddedConsumerMemoryBudget;
import io.lograft.broker.http.HttpAuthenticator;
import io.lograft.broker.http.HttpResponseMemoryLimiter;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.report.Json;
import io.lograft.broker.schema.SchemaRecordDecoder;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the web console over HTTP: its static files, and its JSON API below {@code /api/}. Thread-safe; calls block.
 */
public final class ConsoleHandler implements AutoCloseable {
    private static final Duration SLOT_WAIT_MAX = Duration.ofSeconds(10);

    private static final Pattern FILE = Pattern.compile("/[a-z-]+\\.(html|js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");
    /** Only our own files, and no way for a script to turn a text into markup. */
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

    /** The browser's authenticated user, which is empty if anonymous, and whether it may make changes. */
    record CurrentUser(boolean mayChange, String user) {}

    private final ConsoleAccessPolicy access;
    private final HttpAuthenticator authenticator;
    private final ConsoleUserClientCache clients;
    private final EmbeddedConsumerMemoryBudget reading;
    private final HttpResponseMemoryLimiter unread;
    private final Function<Lograft, SchemaRecordDecoder> decoders;
    private final ConsoleConcurrencyLimiter requests = ConsoleConcurrencyLimiter.fourAtATime(SLOT_WAIT_MAX);
    private final ConsoleConcurrencyLimiter searches = ConsoleConcurrencyLimiter.oneAtATime(SLOT_WAIT_MAX);

    /** Connects to its broker's gRPC address at the first request. */
    public ConsoleHandler(
            ConsoleAccessPolicy access,
            HttpAuthenticator authenticator,
            EmbeddedClientFactory own,
            EmbeddedConsumerMemoryBudget reading,
            HttpResponseMemoryLimiter unread,
            Function<Lograft, SchemaRecordDecoder> decoders) {
        this.decoders = decoders;
        this.access = access;
        this.authenticator = authenticator;
        this.clients = new ConsoleUserClientCache(own);
        this.reading = reading;
        this.unread = unread;
    }

    /** Adds the console's routes, and takes all paths that have no route. */
    public void addTo(HttpRouter routes) {
        if (!access.isEnabled()) {
            routes.otherwise(request -> WebResponse.line(404, "the console is off: console.enable=false"));
            return;
        }
        ConsoleApiRoutes api = new ConsoleApiRoutes();
        api.views.forEach((path, view) -> routes.get("/api/" + path, page(requests, view.work())));
        api.changes.forEach((path, change) -> routes.add(
                "POST",
                "/api/" + path,
                page(
                        requests,
                        request -> ConsoleAudit.recording(
                                request, () -> change.work().apply(request)))));
        routes.get("/api/records", page(searches, this::search))
                .get("/api/access", guarded(this::describeAccess))
                .add("POST", "/api/sign-in", guarded(this::signIn))
                .add("POST", "/api/sign-out", guarded(this::signOut))
                .otherwise(request -> request.isRead()
                        ? guarded(ConsoleHandler::file).serve(request)
                        : HttpRouter.wrongMethod(HttpRouter.READS));
    }

    /** Checks where a request comes from, turns refusals into statuses, and adds the headers that protect the browser. */
    private HttpRouter.Handler guarded(HttpRouter.Handler handler) {
        return request -> refusal(request)
                .orElseGet(() -> orRefusal(handler, request))
                .with("Content-Security-Policy", POLICY)
                .with("X-Content-Type-Options", "nosniff")
                .with("Cross-Origin-Resource-Policy", "same-origin")
                .with("Cache-Control", "no-store");
    }

    private Optional<WebResponse> refusal(WebRequest request) {
        if (authenticator.isEnforcing() && !request.link().isEncrypted()) {
            return Optional.of(
                    WebResponse.line(403, "the console needs TLS: https://" + ConsoleAccessPolicy.host(request) + "/"));
        }
        if (!access.mayRead(request)) {
            return Optional.of(WebResponse.line(
                    403,
                    "the console does not answer to the name '" + ConsoleAccessPolicy.name(request)
                            + "'; use localhost or the broker's IP address, or add the name to console.allowed.hosts"));
        }
        if (request.path().startsWith("/api/") && ConsoleAccessPolicy.isFromOtherPage(request)) {
            return Optional.of(WebResponse.line(403, "the console does not answer the pages of other sites"));
        }
        return request.isRead() || access.isFromConsole(request)
                ? Optional.empty()
                : Optional.of(WebResponse.line(403, ConsoleAccessPolicy.CHANGES_DENIED_MESSAGE));
    }

    private static WebResponse orRefusal(HttpRouter.Handler handler, WebRequest request) {
        try {
            return handler.serve(request);
        } catch (RequestFailedException refused) {
            return WebResponse.refusal(refused);
        } catch (LograftException failed) {
            return WebResponse.refusal(failed.code(), failed.getMessage());
        } catch (IllegalArgumentException wrong) {
            return WebResponse.line(400, "INVALID_REQUEST: " + wrong.getMessage());
        }
    }

    /**
     * Creates a route that calls the cluster and responds with JSON. Any method but GET and HEAD counts as a change.
     */
    private HttpRouter.Handler page(
            ConsoleConcurrencyLimiter turns, Function<ConsoleRequest, ? extends Record> document) {
        return guarded(request -> {
            Caller caller = authenticator.caller(request);
            boolean mayChange = mayChange(caller.identity(), request);
            if (!request.isRead() && !mayChange) {
                return WebResponse.line(403, ConsoleAccessPolicy.CHANGES_DENIED_MESSAGE);
            }
            Tenant user = Tenant.of(caller.identity());
            Supplier<WebResponse> work = () -> json(document.apply(new ConsoleRequest(
                    ConsoleQueryParameters.parse(request.query() + "&" + request.body()),
                    caller,
                    clients.of(caller.identity()),
                    mayChange)));
            // The slot is released before the response is sent, so a user who does not read it blocks no other user.
            return turns.run(user, () -> unread.counted(user, work))
                    .orElseGet(() ->
                            WebResponse.line(503, "BUSY: the console works on 4 requests and one search at a time"));
        });
    }

    private boolean mayChange(CallerIdentity who, WebRequest request) {
        return !who.isAnonymous() || access.mayChange(request);
    }

    private ConsoleRecordSearch.ScanStep search(ConsoleRequest request) {
        try (EmbeddedConsumerMemoryBudget.ConsumerMemory memory =
                reading.open(Tenant.of(request.caller().identity()))) {
            return new ConsoleRecordSearch(request, memory, decoders.apply(request.cluster())).run();
        }
    }

    private WebResponse describeAccess(WebRequest request) {
        CallerIdentity who = authenticator.caller(request).identity();
        return json(new CurrentUser(mayChange(who, request), who.isAnonymous() ? "" : who.name()));
    }

    private WebResponse signIn(WebRequest request) {
        String cookie = authenticator.beginSession(
                request, authenticator.caller(request).identity());
        return json(new ConsoleApiRoutes.Done()).with("Set-Cookie", cookie);
    }

    private WebResponse signOut(WebRequest request) {
        return json(new ConsoleApiRoutes.Done()).with("Set-Cookie", authenticator.endSession(request));
    }

    private static WebResponse json(Record document) {
        return WebResponse.of(200, "application/json; charset=utf-8", Json.write(document));
    }

    private static WebResponse file(WebRequest request) {
        String path = request.path().equals("/") ? "/index.html" : request.path();
        Matcher name = FILE.matcher(path);
        try (InputStream in = name.matches() ? ConsoleHandler.class.getResourceAsStream("/console" + path) : null) {
            return in == null
                    ? WebResponse.line(404, "not found")
                    : WebResponse.of(
                            200,
                            TYPES.get(name.group(1)) + "; charset=utf-8",
                            new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() {
        clients.close();
    }
}
