package io.lograft.broker.schema.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.HttpApi;
import io.lograft.broker.http.HttpCall;
import io.lograft.broker.http.HttpFailures;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.http.RequestOrigin;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.service.SchemaRegistryReadService;
import io.lograft.broker.schema.service.SchemaRegistryWriteService;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Serves the schema registry's Confluent-compatible REST API: it supplies the routes, the sign-in and the form of
 * errors. It blocks the request's thread. Thread-safe.
 */
public final class SchemaRegistryRestHandler implements HttpApi {
    /** Room for the largest schema, even with most of its characters escaped. */
    public static final int BODY_BYTES_MAX = 4 << 20;

    private static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

    /** A browser sends none of these content types across origins without a preflight request. */
    private static final Pattern BODY_TYPE =
            Pattern.compile("application/(json|octet-stream|vnd\\.schemaregistry(\\.v1)?\\+json)");

    /** The detail of a failure with its code in Confluent's API. */
    private static final String REST_CODE = "registry_code";

    private final SchemaRegistryReadService reads;
    private final SchemaRegistryWriteService changes;
    private final Function<WebRequest, Caller> callers;

    /**
     * Creates the handler. {@code callers} authenticates a request, and throws {@link RequestFailedException} if that
     * fails.
     */
    public SchemaRegistryRestHandler(
            SchemaRegistryReadService reads, SchemaRegistryWriteService changes, Function<WebRequest, Caller> callers) {
        this.reads = reads;
        this.changes = changes;
        this.callers = callers;
    }

    /** Adds the registry's routes, and takes all paths that have no route. */
    public void addTo(HttpRouter router) {
        SchemaRegistryRouteTable routes = (method, path, handler) ->
                router.add(this, method, "/" + path, method + " /" + path, call -> serve(call, handler));
        routes.add("GET", "", call -> JsonTrees.newObject());
        new SubjectRoutes(reads, changes).addTo(routes);
        new SchemaRoutes(reads).addTo(routes);
        new SubjectConfigRoutes(reads, changes).addTo(routes);
        // Serializers first request associations, and continue only after a 404. So this needs no sign-in.
        router.otherwise(this, request -> {
            throw HttpFailures.refusal(404, "this registry does not serve " + request.path());
        });
    }

    private static WebResponse serve(HttpCall call, Function<SchemaRegistryRestRequest, Object> handler) {
        WebRequest request = call.request();
        boolean hasBody = request.method().equals("POST") || request.method().equals("PUT");
        if (hasBody && !BODY_TYPE.matcher(request.mediaType()).matches()) {
            throw HttpFailures.refusal(415, "send the header Content-Type: " + CONTENT_TYPE);
        }
        return response(200, handler.apply(SchemaRegistryRestRequest.of(call)));
    }

    @Override
    public String protocol() {
        return "registry";
    }

    @Override
    public List<String> routedSegments(WebRequest request) {
        return SchemaRegistryRestRequest.Target.of(request).segments();
    }

    /** The origin is checked here, because a page may change the registry once its user has signed in. */
    @Override
    public Caller signIn(WebRequest request, String routeName) {
        Caller caller = callers.apply(request);
        if (!request.isRead()
                && caller.identity().isAnonymous()
                && RequestOrigin.of(request) != RequestOrigin.NO_PAGE) {
            throw new RequestFailedException(
                    ErrorCode.SUBJECT_AUTHORIZATION_FAILED, "a web page may change the registry only after signing in");
        }
        return caller;
    }

    @Override
    public Optional<Failure> failureOf(RuntimeException thrown) {
        return thrown instanceof SchemaRegistryException refused
                ? Optional.of(
                        refused.failure().withDetail(REST_CODE, refused.fault().restCode()))
                : Optional.empty();
    }

    /** A failure that does not come from the registry itself is 40101, 40301 or 50301, unless it has its own status. */
    @Override
    public WebResponse errorResponse(Failure failure) {
        int status = HttpFailures.status(failure);
        int code = failure.detail(REST_CODE)
                .map(Integer::parseInt)
                .or(() -> HttpFailures.ownStatus(failure))
                .orElse((status == 400 ? 503 : status) * 100 + 1);
        return error(code, HttpFailures.message(failure)).withChallenge();
    }

    private static WebResponse error(int code, String message) {
        ObjectNode body = JsonTrees.newObject();
        body.put("error_code", code);
        body.put("message", message);
        return response(code < 1_000 ? code : code / 100, body);
    }

    /** The body is JSON, or the bare text of a schema. */
    private static WebResponse response(int status, Object body) {
        return WebResponse.of(
                status, CONTENT_TYPE, body instanceof JsonNode json ? JsonTrees.write(json) : body.toString());
    }
}
