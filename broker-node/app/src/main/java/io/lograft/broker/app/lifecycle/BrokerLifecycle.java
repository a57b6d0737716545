package io.lograft.broker.app.lifecycle;

import io.grpc.BindableService;
import io.lograft.broker.http.HealthAndMetricsEndpoints;
import io.lograft.broker.http.HttpRouter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Collects what the features of a broker serve, and how they start and stop. They start in the order in which they were
 * added. They stop by {@link StopStage}, and within a stage in the reverse order, so a component is closed before those
 * from which it was built.
 *
 * <p>One thread adds everything before the broker starts. After that, any thread may read the metrics.
 */
public final class BrokerLifecycle {
    private final List<BindableService> services = new ArrayList<>();
    private final List<Consumer<HttpRouter>> routes = new ArrayList<>();
    private final List<Function<HealthAndMetricsEndpoints.Detail, String>> metrics = new ArrayList<>();
    private final List<StartStep> starts = new ArrayList<>();
    private final Map<StopStage, Deque<Runnable>> stops = new EnumMap<>(StopStage.class);

    /** A step of the start. It fails if a port is taken, for example. */
    public interface StartStep {
        void run() throws IOException;
    }

    public void addService(BindableService service) {
        services.add(service);
    }

    /** Adds routes to the broker's HTTP listener. */
    public void addRoutes(Consumer<HttpRouter> feature) {
        routes.add(feature);
    }

    /** Adds a source of metrics in Prometheus' text format, which each scrape calls. */
    public void addMetrics(Function<HealthAndMetricsEndpoints.Detail, String> text) {
        metrics.add(text);
    }

    public void onStart(StartStep step) {
        starts.add(step);
    }

    /** Adds a step of the stop. It also runs after a failed start, so it must work for a component that never started. */
    public void onStop(StopStage stage, Runnable step) {
        stops.computeIfAbsent(stage, first -> new ArrayDeque<>()).push(step);
    }

    public List<BindableService> services() {
        return List.copyOf(services);
    }

    public void addRoutesTo(HttpRouter router) {
        routes.forEach(feature -> feature.accept(router));
    }

    /** Returns the metrics of all features, beginning with the one that was added last. */
    public String scrape(HealthAndMetricsEndpoints.Detail detail) {
        return metrics.reversed().stream().map(text -> text.apply(detail)).collect(Collectors.joining());
    }

    /** Runs the steps of the start. If one throws an IOException, the later ones do not run, and everything is stopped. */
    public void start() throws IOException {
        try {
            for (StartStep step : starts) {
                step.run();
            }
        } catch (IOException failed) {
            stop();
            throw failed;
        }
    }

    /** Runs the steps of this stage and of the earlier ones. No step runs twice. */
    public synchronized void stopThrough(StopStage last) {
        stops.forEach((stage, steps) -> {
            while (stage.compareTo(last) <= 0 && !steps.isEmpty()) {
                steps.pop().run();
            }
        });
    }

    /** Runs all remaining steps of the stop. */
    public void stop() {
        stopThrough(StopStage.RESOURCES);
    }
}
