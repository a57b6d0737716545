package io.lograft.broker.http;

import io.lograft.broker.budget.TenantFairSharePool;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Routes the requests of an HTTP port to handlers, by path and method. It is configured before the port opens. */
public final class HttpRouter {
    /** HEAD is served wherever GET is. */
    public static final List<String> READS = List.of("GET", "HEAD");

    /** Serves a request on a thread of its own, and may block. */
    @FunctionalInterface
    public interface Handler {
        WebResponse serve(WebRequest request);
    }

    private final Map<String, Map<String, Handler>> byPathAndMethod = new HashMap<>();
    private Handler otherwise = request -> WebResponse.line(404, "not found");
    private HttpBodyMemoryBudget bodies = new HttpBodyMemoryBudget(HttpBodyMemoryBudget.SMALL_BYTES_MAX);

    /** Adds a route for GET and HEAD. */
    public HttpRouter get(String path, Handler handler) {
        READS.forEach(method -> add(method, path, handler));
        return this;
    }

    public HttpRouter add(String method, String path, Handler handler) {
        Map<String, Handler> byMethod = byPathAndMethod.computeIfAbsent(path, first -> new LinkedHashMap<>());
        if (byMethod.putIfAbsent(method, handler) != null) {
            throw new IllegalArgumentException("there are two routes for " + method + " " + path);
        }
        return this;
    }

    /** Sets the handler of all paths that have no route, for every method. */
    public HttpRouter otherwise(Handler handler) {
        otherwise = handler;
        return this;
    }

    /** Raises the size limit of request bodies, and charges large ones to this pool. */
    public HttpRouter takingBodiesUpTo(int bytesMax, TenantFairSharePool largeBytes) {
        bodies = new HttpBodyMemoryBudget(bytesMax, largeBytes);
        return this;
    }

    HttpBodyMemoryBudget bodies() {
        return bodies;
    }

    public WebResponse serve(WebRequest request) {
        Map<String, Handler> byMethod = byPathAndMethod.get(request.path());
        if (byMethod == null) {
            return otherwise.serve(request);
        }
        Handler handler = byMethod.get(request.method());
        return handler == null ? wrongMethod(byMethod.keySet()) : handler.serve(request);
    }

    public static WebResponse wrongMethod(Collection<String> served) {
        String methods = String.join(", ", served);
        return WebResponse.line(405, "served here: " + methods).with("Allow", methods);
    }
}
