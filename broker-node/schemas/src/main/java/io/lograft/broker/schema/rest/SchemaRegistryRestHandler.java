package io.lograft.broker.schema.rest;

import com.google.gson.JsonObject;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.http.HttpResponseMemoryLimiter;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.service.SchemaRegistryReadService;
import io.lograft.broker.schema.service.SchemaRegistryWriteService;
import io.lograft.model.ErrorCode;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Serves the schema registry's Confluent-compatible REST API: it authenticates and routes each request, and formats
 * errors. It blocks the request's thread. Thread-safe.
 */
public final class SchemaRegistryRestHandler implements HttpRouter.Handler {
    /** Room for the largest schema, even with most of its characters escaped. */
    public static final int BODY_BYTES_MAX = 4 << 20;

    private static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

    /** A browser sends none of these content types across origins without a preflight request. */
    private static final Pattern BODY_TYPE =
            Pattern.compile("(?i)application/(json|octet-stream|vnd\\.schemaregistry(\\.v1)?\\+json)\\s*(;.*)?");

    private final SchemaRegistryRouter routes = new SchemaRegistryRouter();
    private final Function<WebRequest, Caller> callers;
    private final HttpResponseMemoryLimiter unread;

    /**
     * Creates the handler. {@code callers} authenticates a request, and throws {@link RequestFailedException} if that
     * fails.
     */
    public SchemaRegistryRestHandler(
            SchemaRegistryReadService reads,
            SchemaRegistryWriteService changes,
            Function<WebRequest, Caller> callers,
            HttpResponseMemoryLimiter unread) {
        this.callers = callers;
        this.unread = unread;
        routes.add("GET", "", call -> new JsonObject());
        new SubjectRoutes(reads, changes).addTo(routes);
        new SchemaRoutes(reads).addTo(routes);
        new SubjectConfigRoutes(reads, changes).addTo(routes);
    }

    @Override
    public WebResponse serve(WebRequest request) {
        try {
            SchemaRegistryRestRequest.Target target = SchemaRegistryRestRequest.Target.of(request.rawPath());
            // Serializers first request associations, and continue only after a 404. So this precedes authentication.
            if (!routes.hasPath(target.segments())) {
                return error(404, "this registry does not serve " + request.path());
            }
            Caller caller = callers.apply(request);
            return unread.counted(Tenant.of(caller.identity()), () -> dispatch(request, target, caller));
        } catch (SchemaRegistryException refused) {
            return error(refused.fault().restCode(), refused.getMessage());
        } catch (RequestFailedException denied) {
            return denial(denied);
        }
    }

    private WebResponse dispatch(WebRequest request, SchemaRegistryRestRequest.Target target, Caller caller) {
        String method = request.isRead() ? "GET" : request.method();
        Optional<SchemaRegistryRouter.Match> route = routes.find(method, target.segments());
        if (route.isEmpty()) {
            return error(405, request.path() + " does not take " + method);
        }
        boolean hasBody = method.equals("POST") || method.equals("PUT");
        if (hasBody
                && !BODY_TYPE.matcher(request.header("Content-Type").orElse("")).matches()) {
            return error(415, "send the header Content-Type: " + CONTENT_TYPE);
        }
        if (!request.isRead()
                && caller.identity().isAnonymous()
                && request.header("Origin").isPresent()) {
            return error(40301, "a web page may change the registry only after signing in");
        }
        SchemaRegistryRestRequest call = new SchemaRegistryRestRequest(
                caller,
                target.context(),
                route.get().arguments(),
                SchemaRegistryRestRequest.parametersOf(request.query()),
                request.body());
        return response(200, route.get().handler().apply(call));
    }

    private static WebResponse denial(RequestFailedException denied) {
        ErrorCode code = denied.refusal().code();
        if (code == ErrorCode.UNAUTHENTICATED) {
            return error(40101, denied.getMessage())
                    .with("WWW-Authenticate", "Basic realm=\"Lograft\", charset=\"UTF-8\"");
        }
        return error(code.isDenial() ? 40301 : 50301, denied.getMessage());
    }

    private static WebResponse error(int code, String message) {
        JsonObject body = new JsonObject();
        body.addProperty("error_code", code);
        body.addProperty("message", message);
        return response(code < 1_000 ? code : code / 100, body);
    }

    /** The body is JSON, or the bare text of a schema. */
    private static WebResponse response(int status, Object body) {
        return WebResponse.of(status, CONTENT_TYPE, body.toString()).with("X-Content-Type-Options", "nosniff");
    }
}
