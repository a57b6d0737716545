package io.lograft.broker.schema.rest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Maps the methods and paths of the schema registry's REST API to handlers. In a path, {@code *} matches one segment.
 * All routes are added before the port opens.
 */
final class SchemaRegistryRouter {
    /** A matched route: its handler, which returns JSON or plain text, and the segments that matched its wildcards. */
    record Match(Function<SchemaRegistryRestRequest, Object> handler, List<String> arguments) {}

    private record Route(String method, List<String> pattern, Function<SchemaRegistryRestRequest, Object> handler) {
        boolean fits(List<String> segments) {
            return pattern.size() == segments.size()
                    && IntStream.range(0, segments.size())
                            .allMatch(i ->
                                    pattern.get(i).equals("*") || pattern.get(i).equals(segments.get(i)));
        }

        Match matching(List<String> segments) {
            return new Match(
                    handler,
                    IntStream.range(0, segments.size())
                            .filter(i -> pattern.get(i).equals("*"))
                            .mapToObj(segments::get)
                            .toList());
        }
    }

    private final List<Route> routes = new ArrayList<>();

    void add(String method, String path, Function<SchemaRegistryRestRequest, Object> handler) {
        routes.add(new Route(method, path.isEmpty() ? List.of() : List.of(path.split("/", -1)), handler));
    }

    boolean hasPath(List<String> segments) {
        return routes.stream().anyMatch(route -> route.fits(segments));
    }

    Optional<Match> find(String method, List<String> segments) {
        return routes.stream()
                .filter(route -> route.method().equals(method) && route.fits(segments))
                .findFirst()
                .map(route -> route.matching(segments));
    }
}
