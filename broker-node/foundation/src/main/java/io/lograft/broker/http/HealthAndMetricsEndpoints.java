package io.lograft.broker.http;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.Failure;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** The HTTP handlers for health probes, readiness probes and Prometheus metrics. */
public final class HealthAndMetricsEndpoints implements HttpApi {

    /** The result of a probe, with one line of explanation. */
    public record State(boolean isFine, String text, Set<StartupWaitReason> waits) {}

    /** The level of detail of {@code /metrics}. {@code ?detail=topic} adds per-topic metrics. */
    public enum Detail {
        BROKER,
        TOPICS
    }

    private final HttpAuthenticator authenticator;

    public HealthAndMetricsEndpoints(HttpAuthenticator authenticator) {
        this.authenticator = authenticator;
    }

    /**
     * Adds the probes, which every HTTP listener has for its load balancer. {@code /readyz} reports {@code ready}, or
     * {@code inSync} if the query has {@code ?in-sync}.
     */
    public static void addProbes(
            HttpRouter routes, Supplier<State> health, Supplier<State> ready, Supplier<State> inSync) {
        routes.addProbe("/healthz", request -> probe(health.get())).addProbe("/readyz", request -> {
            boolean asksForSync =
                    request.parameters().texts("in-sync").stream().anyMatch(value -> value.matches("|true"));
            return probe((asksForSync ? inSync : ready).get());
        });
    }

    private static WebResponse probe(State now) {
        WebResponse response = WebResponse.line(now.isFine() ? 200 : 503, now.text());
        return now.waits().isEmpty()
                ? response
                : response.with(StartupWaitReason.HEADER, StartupWaitReason.toHeader(now.waits()));
    }

    /** Adds {@code /metrics}. It requires DESCRIBE on the cluster, because metrics name topics and groups. */
    public void addMetrics(HttpRouter routes, Function<Detail, String> scrape) {
        routes.add(this, "GET", "/metrics", "Metrics", call -> {
            call.caller().authorize(Operation.DESCRIBE, Resource.CLUSTER).ifPresent(RequestFailedException::raise);
            boolean hasTopics = call.request().parameters().texts("detail").contains("topic");
            return WebResponse.of(
                    200, "text/plain; version=0.0.4", scrape.apply(hasTopics ? Detail.TOPICS : Detail.BROKER));
        });
    }

    @Override
    public String protocol() {
        return "http";
    }

    @Override
    public Caller signIn(WebRequest request, String routeName) {
        return authenticator.caller(request);
    }

    @Override
    public WebResponse errorResponse(Failure failure) {
        return WebResponse.refusal(failure).withChallenge();
    }
}
