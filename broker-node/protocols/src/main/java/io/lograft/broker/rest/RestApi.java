package io.lograft.broker.rest;

import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.QuotaUsedUpException;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.api.access.InProcessGrpcInvoker;
import io.lograft.broker.budget.BrokerOverloadLimit;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.usage.ClientConnectionUsageMeter;
import io.lograft.broker.usage.ClientSoftware;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.broker.usage.ConnectionMeters;
import io.lograft.broker.usage.RequestMeters;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.wire.CallHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Serves the {@code rest://} listener: authenticates each request, records its metrics, and dispatches it to its route.
 * Thread-safe.
 */
public final class RestApi implements HttpRouter.Handler {
    public static final int BODY_BYTES_MAX = 8 << 20;

    /** A write that a stalled partition holds up is ended before its connection is, so that the client gets a status. */
    public static final Duration WRITE_ACCEPT_TIMEOUT = Duration.ofSeconds(28);

    /** The largest record in a response. It is a whole body with a key and headers from the query. */
    static final int RENDERED_BYTES_MAX = BODY_BYTES_MAX + (1 << 20);

    private final BrokerAuthorizer authorizer;
    private final Senders senders;
    private final InProcessGrpcInvoker services;
    private final BrokerResourcePools budgets;

    /**
     * The checks on the sender of a request.
     *
     * @param identity authenticates the sender, or throws {@link RequestFailedException}
     * @param isUnderSafeName false if a web page may have pointed its own DNS name at this broker
     */
    public record Senders(Function<WebRequest, CallerIdentity> identity, Predicate<WebRequest> isUnderSafeName) {}

    public RestApi(
            BrokerAuthorizer authorizer, Senders senders, InProcessGrpcInvoker services, BrokerResourcePools budgets) {
        this.authorizer = authorizer;
        this.senders = senders;
        this.services = services;
        this.budgets = budgets;
    }

    @Override
    public WebResponse serve(WebRequest request) {
        return route(request).with("X-Content-Type-Options", "nosniff").with("Cache-Control", "no-store");
    }

    private WebResponse route(WebRequest request) {
        for (RestApiRoute route : RestApiRoute.values()) {
            Optional<List<String>> variables = route.match(request.rawPath());
            if (variables.isEmpty()) {
                continue;
            }
            return route.method().equals(request.isRead() ? "GET" : request.method())
                    ? counted(route, variables.get(), request)
                    : new RestErrorException(
                                    405, ErrorCode.INVALID_REQUEST, route.path() + " takes only " + route.method())
                            .response()
                            .with("Allow", route.method());
        }
        return new RestErrorException(404, ErrorCode.INVALID_REQUEST, "there is no such route; /openapi.json lists all")
                .response();
    }

    private WebResponse counted(RestApiRoute route, List<String> variables, WebRequest request) {
        long startNs = System.nanoTime();
        RequestMeters.Kind meters = authorizer.requests().ofRest(route.label());
        meters.arrived();
        AtomicBoolean hasFailed = new AtomicBoolean();
        Consumer<RestErrorException> onFailure = refusal -> {
            hasFailed.set(true);
            meters.failed(refusal.code().name());
            meters.refused(refusal.failure());
        };
        try {
            checkSender(request);
            WebResponse response = authenticateAndServe(route, variables, request, onFailure);
            if (!hasFailed.get()) {
                meters.served();
            }
            return response;
        } catch (RequestFailedException refused) {
            return refused(new RestErrorException(refused.refusal()), onFailure);
        } catch (QuotaUsedUpException usedUp) {
            return refused(new RestErrorException(429, ErrorCode.BUSY, usedUp.getMessage()), onFailure)
                    .with("Retry-After", Long.toString(Math.ceilDiv(usedUp.delayMs(), 1_000)));
        } finally {
            meters.took(System.nanoTime() - startNs);
        }
    }

    private static WebResponse refused(RestErrorException refusal, Consumer<RestErrorException> onFailure) {
        onFailure.accept(refusal);
        return refusal.response();
    }

    /**
     * Rejects requests from web pages, which can reach any machine that the browser can. A browser sends the page's
     * origin with each POST. A page can read the response to a GET only under its own host name (DNS rebinding).
     */
    private void checkSender(WebRequest request) {
        if (request.header("Origin").isPresent()
                || !request.header("Sec-Fetch-Site").orElse("none").equals("none")) {
            throw RestErrorException.withStatus(403, ErrorCode.INVALID_REQUEST, "requests from web pages are refused");
        }
        if (request.isRead() && !senders.isUnderSafeName().test(request)) {
            throw RestErrorException.withStatus(
                    403,
                    ErrorCode.INVALID_REQUEST,
                    "a web page could read under this host name; use TLS, or add the name to console.allowed.hosts");
        }
    }

    private WebResponse authenticateAndServe(
            RestApiRoute route, List<String> variables, WebRequest request, Consumer<RestErrorException> onFailure) {
        CallerIdentity who = senders.identity().apply(request);
        String clientId = request.header(CallHeaders.CLIENT_ID.name()).orElse("");
        ConnectionMeters connection = new ConnectionMeters(authorizer.clients(), ClientUsageKey.REST, who.host(), 0);
        Tenant tenant = Tenant.of(who);
        try (TenantFairSharePool.Lease memory = budgets.queuedRequests().lease(tenant)) {
            connection.setSoftware(
                    ClientSoftware.ofUserAgent(request.header("User-Agent").orElse("")));
            ClientConnectionUsageMeter meter = connection.of(who.name(), clientId);
            meter.received(request.content().size());
            RestRequestContext call = new RestRequestContext(
                    request,
                    variables,
                    new RestParameters(route.parameters(), request.query()),
                    new Caller(authorizer, who, clientId, route.label(), false, meter),
                    services,
                    bytes -> {
                        if (!memory.tryTake(bytes)) {
                            throw busy(
                                    BrokerOverloadLimit.QUEUED_REQUESTS,
                                    "too many requests of " + tenant + " wait at this broker");
                        }
                    });
            WebResponse response = withinBudget(route, call, onFailure);
            meter.sent(response.body().length());
            return response;
        } finally {
            connection.close();
        }
    }

    /**
     * Serves the request, and charges the response's memory until it is sent. Only a read is rejected afterwards,
     * because any other request has already made its change.
     */
    private WebResponse withinBudget(
            RestApiRoute route, RestRequestContext call, Consumer<RestErrorException> onFailure) {
        Tenant tenant = Tenant.of(call.caller().identity());
        TenantFairSharePool.Lease unread = budgets.responses().lease(tenant);
        try {
            if (unread.hasRoom(0)) {
                WebResponse response = dispatch(route, call, onFailure);
                unread.take(response.body().length());
                if (!call.request().isRead() || unread.hasRoom(0)) {
                    return new WebResponse(response.status(), response.headers(), response.body(), unread::close);
                }
            }
            throw busy(BrokerOverloadLimit.RESPONSE_MEMORY, tenant + " leaves too many responses unread");
        } catch (RuntimeException refused) {
            unread.close();
            throw refused;
        }
    }

    private static WebResponse dispatch(
            RestApiRoute route, RestRequestContext call, Consumer<RestErrorException> onFailure) {
        WebRequest request = call.request();
        if (!request.header("Content-Encoding").orElse("identity").equalsIgnoreCase("identity")) {
            throw RestErrorException.withStatus(
                    415, ErrorCode.UNSUPPORTED_COMPRESSION, "a body must not have a Content-Encoding");
        }
        return switch (route) {
            case DESCRIBE_API -> WebResponse.of(200, "application/json", openApi());
            case LIST_TOPICS -> RestRecordReader.topics(call);
            case WRITE_BATCH -> {
                RestEmbeddedFormat format = RestEmbeddedFormat.ofContent(
                        request.header("Content-Type").orElse(""));
                yield write(call, records -> RestBatchBodyParser.read(request.content(), format, records), onFailure);
            }
            case WRITE_BODY ->
                write(
                        call,
                        records -> RestRawBodyParser.read(request.content(), call.parameters(), records),
                        onFailure);
            case READ -> RestRecordReader.records(call);
            case RECEIVE -> RestQueueEndpoints.receive(call);
            case SETTLE -> RestQueueEndpoints.settle(call);
        };
    }

    /** The whole body is read before its first record is written, so a malformed one writes nothing. */
    private static WebResponse write(
            RestRequestContext call, Consumer<RestProduceRecords> reading, Consumer<RestErrorException> onFailure) {
        RestRecordWriter writes = RestRecordWriter.of(call.parameters());
        RestProduceRecords records = new RestProduceRecords(call.name(), call.memory());
        long startNs = System.nanoTime();
        try {
            reading.accept(records);
        } finally {
            call.caller().chargeTime(System.nanoTime() - startNs);
        }
        List<PublishResponse> results = writes.write(call, records.all());
        Optional<RestErrorException> failure = RestRecordWriter.failureOf(results);
        failure.ifPresent(onFailure);
        return writes.response(results, failure);
    }

    private RequestFailedException busy(BrokerOverloadLimit limit, String why) {
        return new RequestFailedException(budgets.refusals().refuse(limit, why));
    }

    static String openApi() {
        try (InputStream file = RestApi.class.getResourceAsStream("openapi.json")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
