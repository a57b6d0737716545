package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.broker.gateway.EmbeddedClientFactory;
import io.lograft.broker.gateway.EmbeddedConsumerMemoryBudget;
import io.lograft.broker.http.HttpApi;
import io.lograft.broker.http.HttpAuthenticator;
import io.lograft.broker.http.HttpCall;
import io.lograft.broker.http.HttpFailures;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.http.RequestOrigin;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.report.FindingRules;
import io.lograft.broker.report.Json;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the web console over HTTP: its static files, and its JSON API below {@code /api/}. Thread-safe; calls block.
 */
public final class ConsoleHandler implements HttpApi, AutoCloseable {
    private static final Duration SLOT_WAIT_MAX = Duration.ofSeconds(10);

    private static final String VIEW = "ConsoleView";
    private static final String CHANGE = "ConsoleChange";
    private static final String SESSION = "ConsoleSession";

    private static final Pattern FILE = Pattern.compile("/[a-z-]+\\.(html|js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");
    /** Only our own files, and no way for a script to turn a text into markup. */
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

    /**
     * The browser's authenticated user, and whether it may make changes.
     *
     * @param user empty if anonymous
     * @param groups those of the user's token
     * @param contact whom to ask for a missing right
     */
    record CurrentUser(
            boolean mayChange,
            boolean maySeeCluster,
            String user,
            List<String> groups,
            List<String> roles,
            String contact) {}

    /** The ways to sign in beside a password and a pasted token. */
    record SignInOptions(Optional<ConsoleSignOn> singleSignOn) {}

    private final ConsoleAccessPolicy access;
    private final SignInOptions signInOptions;
    private final String contact;
    private final String contentPolicy;
    private final HttpAuthenticator authenticator;
    private final ConsoleUserClientCache clients;
    private final EmbeddedConsumerMemoryBudget reading;
    private final Function<Lograft, RecordDecoder> decoders;
    private final List<FindingRules> findingRules;
    private final ConsoleConcurrencyLimiter requests = ConsoleConcurrencyLimiter.fourAtATime(SLOT_WAIT_MAX);
    private final ConsoleConcurrencyLimiter searches = ConsoleConcurrencyLimiter.oneAtATime(SLOT_WAIT_MAX);

    /** Connects to its broker's gRPC address at the first request. */
    public ConsoleHandler(
            ConsoleAccessPolicy access,
            Optional<ConsoleSignOn> signOn,
            String contact,
            HttpAuthenticator authenticator,
            EmbeddedClientFactory own,
            EmbeddedConsumerMemoryBudget reading,
            Function<Lograft, RecordDecoder> decoders,
            List<FindingRules> findingRules) {
        this.findingRules = findingRules;
        this.decoders = decoders;
        this.access = access;
        this.contact = contact;
        this.signInOptions = new SignInOptions(signOn);
        this.contentPolicy = POLICY
                + signOn.map(issuer -> "; connect-src 'self' " + issuer.origin())
                        .orElse("");
        this.authenticator = authenticator;
        this.clients = new ConsoleUserClientCache(own);
        this.reading = reading;
    }

    /** Adds the console's routes, and takes all paths that have no route. */
    public void addTo(HttpRouter routes, ConsoleApiRoutes api) {
        if (!access.isEnabled()) {
            routes.otherwise(this, request -> {
                throw HttpFailures.refusal(404, "the console is off: console.enable=false");
            });
            return;
        }
        api.views.forEach((path, view) -> routes.add(this, "GET", "/api/" + path, VIEW, page(requests, view.work())));
        api.changes.forEach((path, change) -> routes.add(
                this,
                "POST",
                "/api/" + path,
                CHANGE,
                page(
                        requests,
                        request -> ConsoleAudit.recording(
                                request, () -> change.work().apply(request)))));
        routes.add(this, "GET", "/api/records", "ConsoleSearch", page(searches, this::search))
                .add(this, "GET", "/api/access", SESSION, this::describeAccess)
                .add(this, "POST", "/api/sign-in", SESSION, this::beginSession)
                .addWithoutSignIn(this, "POST", "/api/sign-in-by-id-token", SESSION, this::beginSessionByIdToken)
                .addWithoutSignIn(this, "GET", "/api/sign-in-options", SESSION, request -> json(signInOptions))
                .addWithoutSignIn(this, "POST", "/api/sign-out", SESSION, this::endSession)
                .otherwise(this, request -> file(request, api));
    }

    @Override
    public String protocol() {
        return "http";
    }

    @Override
    public void checkOrigin(WebRequest request) {
        if (!access.isEnabled()) {
            return;
        }
        if (authenticator.isEnforcing() && !request.link().isEncrypted()) {
            throw HttpFailures.refusal(
                    403, "the console needs TLS: https://" + ConsoleAccessPolicy.host(request) + "/");
        }
        if (!access.mayRead(request)) {
            throw HttpFailures.refusal(
                    403,
                    "the console does not answer to the name '" + ConsoleAccessPolicy.name(request)
                            + "'; use localhost or the broker's IP address, or add the name to console.allowed.hosts");
        }
        RequestOrigin origin = RequestOrigin.of(request);
        if (!request.isRead() && origin != RequestOrigin.OWN_PAGE) {
            throw HttpFailures.refusal(403, ConsoleAccessPolicy.CHANGES_DENIED_MESSAGE);
        }
        // Another site's page could not read the response, but could keep the broker busy with searches.
        if (origin == RequestOrigin.OTHER_PAGE && request.path().startsWith("/api/")) {
            throw HttpFailures.refusal(403, "the console does not answer the pages of other sites");
        }
    }

    @Override
    public Caller signIn(WebRequest request, String routeName) {
        return authenticator.caller(request);
    }

    @Override
    public Optional<Failure> failureOf(RuntimeException thrown) {
        return switch (thrown) {
            case LograftException failed -> Optional.of(new Failure(failed.code(), failed.getMessage()));
            case IllegalArgumentException wrong ->
                Optional.of(HttpFailures.of(400, "INVALID_REQUEST: " + wrong.getMessage()));
            default -> Optional.empty();
        };
    }

    /** Status 401 does not ask for a password, because the browser would cover the console's own form with a dialog. */
    @Override
    public WebResponse errorResponse(Failure failure) {
        return WebResponse.refusal(failure);
    }

    @Override
    public Map<String, String> headers() {
        return Map.of(
                "Content-Security-Policy", contentPolicy,
                "Cross-Origin-Resource-Policy", "same-origin",
                "Cache-Control", "no-store");
    }

    /**
     * Creates a route that calls the cluster and responds with JSON. Any method but GET and HEAD counts as a change.
     */
    private HttpRouter.Endpoint page(
            ConsoleConcurrencyLimiter turns, Function<ConsoleRequest, ? extends Record> document) {
        return call -> {
            WebRequest request = call.request();
            Caller caller = call.caller();
            boolean mayChange = mayChange(caller.identity(), request);
            if (!request.isRead() && !mayChange) {
                throw HttpFailures.refusal(403, ConsoleAccessPolicy.CHANGES_DENIED_MESSAGE);
            }
            Supplier<WebResponse> work = () -> {
                call.checkResponseBudget().run();
                return json(document.apply(new ConsoleRequest(
                        ConsoleQueryParameters.parse(request.query() + "&" + request.body()),
                        caller,
                        clients.of(caller.identity()),
                        mayChange,
                        findingRules)));
            };
            // The slot is released before the response is sent, so a user who does not read it blocks no other user.
            return turns.run(Tenant.of(caller.identity()), work)
                    .orElseThrow(() -> new RequestFailedException(
                            ErrorCode.BUSY, "BUSY: the console works on 4 requests and one search at a time"));
        };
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

    private WebResponse describeAccess(HttpCall call) {
        CallerIdentity who = call.caller().identity();
        return json(new CurrentUser(
                mayChange(who, call.request()),
                call.caller().may(Operation.DESCRIBE, Resource.CLUSTER),
                who.isAnonymous() ? "" : who.name(),
                List.copyOf(who.groups().names()),
                call.caller().authorizer().acls().roles().describe(who),
                contact));
    }

    private WebResponse beginSession(HttpCall call) {
        String cookie = authenticator.beginSession(call.request(), call.caller().identity());
        return json(new ConsoleApiRoutes.Done()).with("Set-Cookie", cookie);
    }

    private WebResponse beginSessionByIdToken(WebRequest request) {
        ConsoleSignOn signOn = signInOptions
                .singleSignOn()
                .filter(ConsoleSignOn::usesIdToken)
                .orElseThrow(() -> RequestFailedException.unauthenticated(
                        "this broker accepts no ID tokens: console.oidc.id.token.enable is not true"));
        String secret = ConsoleQueryParameters.parse(request.body()).text("nonceSecret");
        String cookie = authenticator.beginSessionByIdToken(request, signOn.clientId(), secret);
        return json(new ConsoleApiRoutes.Done()).with("Set-Cookie", cookie);
    }

    private WebResponse endSession(WebRequest request) {
        return json(new ConsoleApiRoutes.Done()).with("Set-Cookie", authenticator.endSession(request));
    }

    private static WebResponse json(Record document) {
        return WebResponse.of(200, "application/json; charset=utf-8", Json.write(document));
    }

    private static WebResponse file(WebRequest request, ConsoleApiRoutes api) {
        if (!request.isRead()) {
            throw HttpRouter.wrongMethod(HttpRouter.READS);
        }
        String path = request.path().equals("/") ? "/index.html" : request.path();
        if (path.equals("/option-pages.js")) {
            return WebResponse.of(200, TYPES.get("js") + "; charset=utf-8", api.optionPages());
        }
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
