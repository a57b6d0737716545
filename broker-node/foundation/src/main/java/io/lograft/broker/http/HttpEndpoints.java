package io.lograft.broker.http;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.budget.Tenant;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The handlers for probes and monitoring. */
public final class HttpEndpoints {

    /** A state that is fine, or not, and one line for people. */
    public record State(boolean isFine, String text, Set<StartupWait> waits) {
        public State(boolean isFine, String text) {
            this(isFine, text, Set.of());
        }
    }

    /** How much {@code /metrics} tells; topics are there by {@code ?detail=topic}. */
    public enum Detail {
        BROKER,
        TOPICS
    }

    private HttpEndpoints() {}

    /** Answers anybody with 200 if the state is fine, and else with 503. */
    public static Routes.Handler probe(Supplier<State> state) {
        return request -> {
            State now = state.get();
            WebResponse response = WebResponse.line(now.isFine() ? 200 : 503, now.text());
            return now.waits().isEmpty()
                    ? response
                    : response.with(StartupWait.HEADER, StartupWait.toHeader(now.waits()));
        };
    }

    /** A probe that asks the second state for {@code ?in-sync}. */
    public static Routes.Handler readinessProbe(Supplier<State> ready, Supplier<State> inSync) {
        return request -> probe(hasParameter(request, "in-sync(=true|=)?") ? inSync : ready)
                .serve(request);
    }

    /** Metrics name topics and groups, so they need the right to describe the cluster. */
    public static Routes.Handler metrics(Function<Detail, String> scrape, Visitors visitors, UnreadResponses unread) {
        return request -> {
            try {
                Caller caller = visitors.caller(request);
                caller.refusal(Operation.DESCRIBE, Resource.CLUSTER).ifPresent(RefusedException::raise);
                return unread.counted(
                        Tenant.of(caller.identity()),
                        () -> WebResponse.of(200, "text/plain; version=0.0.4", scrape.apply(detail(request))));
            } catch (RefusedException refused) {
                return WebResponse.refusal(refused)
                        .with("WWW-Authenticate", "Basic realm=\"Lograft\", charset=\"UTF-8\"")
                        .with("X-Content-Type-Options", "nosniff");
            }
        };
    }

    private static Detail detail(WebRequest request) {
        return hasParameter(request, "detail=topic") ? Detail.TOPICS : Detail.BROKER;
    }

    private static boolean hasParameter(WebRequest request, String pattern) {
        return Stream.of(request.query().split("&", -1)).anyMatch(parameter -> parameter.matches(pattern));
    }
}
