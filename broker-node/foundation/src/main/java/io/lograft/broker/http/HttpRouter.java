package io.lograft.broker.http;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.broker.usage.RequestMeters;
import io.lograft.model.Failure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Routes the requests of an HTTP port by path and method, and passes them through the {@link HttpRequestChain}. In a
 * route's path, a segment in braces is a variable. A closing slash is ignored, and HEAD is served wherever GET is. The
 * router is configured before the port opens, and is thread-safe from then on.
 */
public final class HttpRouter {
    public static final List<String> READS = List.of("GET", "HEAD");

    /** Serves a request that needs no sign-in. It runs on a thread of its own, and may block. */
    @FunctionalInterface
    public interface Handler {
        WebResponse serve(WebRequest request);
    }

    /** Serves a request whose sender is authenticated. It runs on a thread of its own, and may block. */
    @FunctionalInterface
    public interface Endpoint {
        WebResponse serve(HttpCall call);
    }

    private record Route(
            HttpApi api,
            String method,
            List<String> pattern,
            String name,
            BiFunction<WebRequest, List<String>, WebResponse> serving) {

        boolean fits(List<String> segments) {
            return pattern.size() == segments.size()
                    && IntStream.range(0, segments.size())
                            .allMatch(i -> isVariable(i)
                                    ? !segments.get(i).isEmpty()
                                    : pattern.get(i).equals(segments.get(i)));
        }

        List<String> variablesIn(List<String> segments) {
            return IntStream.range(0, pattern.size())
                    .filter(this::isVariable)
                    .mapToObj(segments::get)
                    .toList();
        }

        private boolean isVariable(int index) {
            return pattern.get(index).startsWith("{");
        }
    }

    private final HttpApi portApi;
    private final HttpRequestChain chain;
    private final List<Route> routes = new ArrayList<>();
    private Route otherwise;
    private HttpBodyMemoryBudget bodies = new HttpBodyMemoryBudget(HttpBodyMemoryBudget.SMALL_BYTES_MAX);

    /** Creates a router without routes. {@code portApi} answers the requests that no route takes. */
    public HttpRouter(HttpApi portApi, RequestMeters meters, BrokerResourcePools budgets) {
        this.portApi = portApi;
        this.chain = new HttpRequestChain(meters, budgets);
        otherwise(portApi, request -> {
            throw HttpFailures.refusal(404, "not found");
        });
    }

    /** Adds a route. Its name is the label {@code request} of the metrics. */
    public HttpRouter add(HttpApi api, String method, String path, String name, Endpoint endpoint) {
        return addRoute(new Route(
                api,
                method,
                WebRequest.segmentsOf(path),
                name,
                (request, variables) -> chain.serve(
                        api,
                        name,
                        request,
                        same -> chain.signInAndServe(api, name, same, variables, bodies, endpoint))));
    }

    /** Adds a route that serves anyone whose origin the API accepts. */
    public HttpRouter addWithoutSignIn(HttpApi api, String method, String path, String name, Handler handler) {
        return addRoute(new Route(
                api,
                method,
                WebRequest.segmentsOf(path),
                name,
                (request, variables) -> chain.serve(api, name, request, handler)));
    }

    /** Adds a health probe. It passes no check and is not counted, so that it works under any name and any load. */
    public HttpRouter addProbe(String path, Handler probe) {
        return addRoute(new Route(
                portApi,
                "GET",
                WebRequest.segmentsOf(path),
                ClientUsageKey.OTHER,
                (request, variables) -> probe.serve(request)));
    }

    private HttpRouter addRoute(Route route) {
        if (routes.stream()
                .anyMatch(other -> other.method.equals(route.method) && other.pattern.equals(route.pattern))) {
            throw new IllegalArgumentException("there are two routes for " + route.method + " " + route.pattern);
        }
        routes.add(route);
        return this;
    }

    /** Sets the handler of all paths that have no route, for every method. It needs no sign-in. */
    public HttpRouter otherwise(HttpApi api, Handler handler) {
        otherwise = new Route(
                api,
                "",
                List.of(),
                ClientUsageKey.OTHER,
                (request, variables) -> chain.serve(api, ClientUsageKey.OTHER, request, handler));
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

    HttpRequestChain chain() {
        return chain;
    }

    public WebResponse serve(WebRequest request) {
        List<String> segments = portApi.routedSegments(request);
        Route route = find(request, segments);
        return route.serving.apply(request, route.variablesIn(segments));
    }

    /** Counts a request that was refused before its body had arrived, under its route, and returns the response. */
    WebResponse refuseUnread(WebRequest head, Failure failure) {
        Route route = find(head, portApi.routedSegments(head));
        return chain.refuseUnread(route.api, route.name, head.link(), failure);
    }

    private Route find(WebRequest request, List<String> segments) {
        String method = request.isRead() ? "GET" : request.method();
        List<Route> atPath =
                routes.stream().filter(route -> route.fits(segments)).toList();
        return atPath.stream()
                .filter(route -> route.method.equals(method))
                .findFirst()
                .orElseGet(() -> atPath.isEmpty() ? otherwise : refusingMethod(atPath));
    }

    private Route refusingMethod(List<Route> atPath) {
        HttpApi api = atPath.getFirst().api;
        List<String> methods = atPath.stream()
                .flatMap(route -> route.method.equals("GET") ? READS.stream() : Stream.of(route.method))
                .toList();
        return new Route(
                api,
                "",
                List.of(),
                ClientUsageKey.OTHER,
                (request, variables) -> chain.serve(api, ClientUsageKey.OTHER, request, same -> {
                    throw wrongMethod(methods);
                }));
    }

    /** Returns the refusal of a method other than these. */
    public static RequestFailedException wrongMethod(Collection<String> served) {
        String methods = String.join(", ", served);
        return new RequestFailedException(
                HttpFailures.withHeader(HttpFailures.of(405, "this path takes only " + methods), "Allow", methods));
    }
}
