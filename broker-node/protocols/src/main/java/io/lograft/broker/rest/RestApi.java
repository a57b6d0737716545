package io.lograft.broker.rest;

import static io.lograft.broker.rest.RestApiRoute.get;
import static io.lograft.broker.rest.RestApiRoute.post;

import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.api.access.InProcessGrpcInvoker;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.http.HttpApi;
import io.lograft.broker.http.HttpCall;
import io.lograft.broker.http.HttpFailures;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.http.RequestOrigin;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.usage.ClientConnectionUsageMeter;
import io.lograft.broker.usage.ClientSoftware;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.broker.usage.ConnectionMeters;
import io.lograft.model.Failure;
import io.lograft.wire.CallHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The API of the {@code rest://} listener: its routes, its senders and the form of its errors. Thread-safe. */
public final class RestApi implements HttpApi {
    /** Above the 10,000,000 bytes of Vector's default batch, with room for their encoding. */
    public static final int BODY_BYTES_MAX = 16 << 20;

    /** A write that a stalled partition holds up is ended before its connection is, so that the client gets a status. */
    public static final Duration WRITE_ACCEPT_TIMEOUT = Duration.ofSeconds(28);

    /** The largest record in a response. It is above the largest that this API writes. */
    static final int RENDERED_BYTES_MAX = 9 << 20;

    private final BrokerAuthorizer authorizer;
    private final Senders senders;
    private final InProcessGrpcInvoker services;
    private final List<RestApiRoute> routes;
    private final BrokerResourcePools budgets;

    /**
     * The checks on the sender of a request.
     *
     * @param identity authenticates the sender, or throws {@link RequestFailedException}
     * @param isUnderSafeName false if a web page may have pointed its own DNS name at this broker
     */
    public record Senders(Function<WebRequest, CallerIdentity> identity, Predicate<WebRequest> isUnderSafeName) {}

    /** Creates the API with the routes of records, and with {@code addedRoutes}, which the options serve. */
    public RestApi(
            BrokerAuthorizer authorizer,
            Senders senders,
            InProcessGrpcInvoker services,
            RestWriteEndpoints writes,
            List<RestApiRoute> addedRoutes,
            BrokerResourcePools budgets) {
        this.authorizer = authorizer;
        this.senders = senders;
        this.services = services;
        this.routes =
                Stream.concat(routesOfRecords(writes), addedRoutes.stream()).toList();
        this.budgets = budgets;
    }

    private static Stream<RestApiRoute> routesOfRecords(RestWriteEndpoints writes) {
        String partition = "/topics/{topic}/partitions/{partition}";
        return Stream.of(
                get("Root", "/", "", call -> WebResponse.of(200, "application/json", "{}\n")),
                get("DescribeApi", "/openapi.json", "", call -> WebResponse.of(200, "application/json", openApi())),
                get("ListTopics", "/topics", "", RestTopicEndpoints::topics),
                get("DescribeTopic", "/topics/{topic}", "", RestTopicEndpoints::topic),
                post("WriteBatch", "/topics/{topic}", RestWriteEndpoints.PARAMETERS, writes::batch),
                post(
                                "WriteBody",
                                "/topics/{topic}/records",
                                "key partition header keep_header timestamp deliver_at split "
                                        + RestWriteEndpoints.PARAMETERS,
                                writes::body)
                        .ignoringForeignParameters(),
                get("ListPartitions", "/topics/{topic}/partitions", "", RestTopicEndpoints::partitions),
                get("DescribePartition", partition, "", RestTopicEndpoints::partition),
                post("WritePartitionBatch", partition, RestWriteEndpoints.PARAMETERS, writes::batch),
                get("DescribeOffsets", partition + "/offsets", "", RestTopicEndpoints::offsets),
                get(
                        "Read",
                        partition + "/records",
                        "offset timeout max_bytes max_records format",
                        RestRecordReader::records));
    }

    List<RestApiRoute> routes() {
        return routes;
    }

    /** Adds the routes, and takes all paths that have no route. */
    public void addTo(HttpRouter router) {
        for (RestApiRoute route : routes) {
            router.add(this, route.method(), route.path(), route.label(), call -> serve(route, call));
        }
        router.otherwise(this, request -> {
            throw HttpFailures.refusal(404, "there is no such route; /openapi.json lists all");
        });
    }

    @Override
    public String protocol() {
        return ClientUsageKey.REST;
    }

    @Override
    public boolean carriesRecords() {
        return true;
    }

    /** A page can read the response to a GET only under its own host name (DNS rebinding). */
    @Override
    public void checkOrigin(WebRequest request) {
        if (RequestOrigin.of(request) != RequestOrigin.NO_PAGE) {
            throw HttpFailures.refusal(403, "requests from web pages are refused");
        }
        if (request.isRead() && !senders.isUnderSafeName().test(request)) {
            throw HttpFailures.refusal(
                    403,
                    "a web page could read under this host name; use TLS, or add the name to console.allowed.hosts");
        }
    }

    @Override
    public Caller signIn(WebRequest request, String routeName) {
        String clientId = request.header(CallHeaders.CLIENT_ID.name()).orElse("");
        return Caller.uncounted(authorizer, senders.identity().apply(request), clientId, routeName, false);
    }

    @Override
    public WebResponse errorResponse(Failure failure) {
        return new RestErrorException(failure).response();
    }

    @Override
    public Map<String, String> headers() {
        return Map.of("Cache-Control", "no-store");
    }

    /** Serves a request, and counts its traffic and its memory for its client. */
    private WebResponse serve(RestApiRoute route, HttpCall call) {
        WebRequest request = call.request();
        CallerIdentity who = call.caller().identity();
        String clientId = call.caller().clientId();
        ConnectionMeters connection = new ConnectionMeters(authorizer.clients(), ClientUsageKey.REST, who.host(), 0);
        try (RestRequestMemory memory = new RestRequestMemory(budgets, Tenant.of(who))) {
            connection.setSoftware(
                    ClientSoftware.ofUserAgent(request.header("User-Agent").orElse("")));
            ClientConnectionUsageMeter meter = connection.of(who.name(), clientId);
            meter.received(request.content().size());
            RestRequestContext context = new RestRequestContext(
                    request,
                    call.variables(),
                    new RestParameters(route, request.parameters()),
                    new Caller(authorizer, who, clientId, route.label(), false, meter),
                    services,
                    memory::take);
            WebResponse response = route.endpoint().serve(context);
            meter.sent(response.content().size());
            return response;
        } finally {
            connection.close();
        }
    }

    static String openApi() {
        try (InputStream file = RestApi.class.getResourceAsStream("openapi.json")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
