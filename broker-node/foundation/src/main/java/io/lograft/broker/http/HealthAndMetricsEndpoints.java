package io.lograft.broker.http;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.budget.Tenant;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The HTTP handlers for health probes, readiness probes and Prometheus metrics. */
public final class HealthAndMetricsEndpoints {

    /** The result of a probe, with one line of explanation. */
    public record State(boolean isFine, String text, Set<StartupWaitReason> waits) {
        public State(boolean isFine, String text) {
            this(isFine, text, Set.of());
        }
    }

    /** The level of detail of {@code /metrics}. {@code ?detail=topic} adds per-topic metrics. */
    public enum Detail {
        BROKER,
        TOPICS
    }

    private HealthAndMetricsEndpoints() {}

    /** Returns a handler that responds with 200 if the state is fine and otherwise 503, without authentication. */
    public static HttpRouter.Handler probe(Supplier<State> state) {
        return request -> {
            State now = state.get();
            WebResponse response = WebResponse.line(now.isFine() ? 200 : 503, now.text());
            return now.waits().isEmpty()
                    ? response
                    : response.with(StartupWaitReason.HEADER, StartupWaitReason.toHeader(now.waits()));
        };
    }

    /** Returns a probe of {@code ready}, or of {@code inSync} if the query has {@code ?in-sync}. */
    public static HttpRouter.Handler readinessProbe(Supplier<State> ready, Supplier<State> inSync) {
        return request -> probe(hasParameter(request, "in-sync(=true|=)?") ? inSync : ready)
                .serve(request);
    }

    /** Returns the metrics handler. It requires DESCRIBE on the cluster, because metrics name topics and groups. */
    public static HttpRouter.Handler metrics(
            Function<Detail, String> scrape, HttpAuthenticator authenticator, HttpResponseMemoryLimiter unread) {
        return request -> {
            try {
                Caller caller = authenticator.caller(request);
                caller.authorize(Operation.DESCRIBE, Resource.CLUSTER).ifPresent(RequestFailedException::raise);
                return unread.counted(
                        Tenant.of(caller.identity()),
                        () -> WebResponse.of(200, "text/plain; version=0.0.4", scrape.apply(detail(request))));
            } catch (RequestFailedException refused) {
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
