package io.lograft.broker.app;

import io.lograft.broker.budget.ConnectionTable.Census;
import io.lograft.broker.budget.Limit;
import io.lograft.broker.metrics.BrokerMetrics.Label;
import io.lograft.broker.metrics.MetricNames;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.transport.Doors;
import java.util.Map;
import java.util.function.ToIntFunction;

/** The metrics of connections and of refusals by a limit. */
final class BudgetMeters {
    private static final Map<String, ToIntFunction<Census>> KINDS = Map.of(
            "client", Census::clients, "broker", Census::brokers, "new", Census::notSignedIn, "http", Census::http);

    private BudgetMeters() {}

    static void register(MicrometerMetrics metrics, Doors doors) {
        KINDS.forEach((kind, count) -> metrics.gauge(
                MetricNames.CONNECTIONS,
                "Open connections to this broker",
                new Label("kind", kind),
                () -> count.applyAsInt(doors.census())));
        metrics.gauge(
                MetricNames.CONNECTIONS_LIMIT,
                "Connections of clients that this broker takes",
                () -> doors.room().clientsMax());
        for (Limit limit : Limit.values()) {
            metrics.counter(
                    MetricNames.LIMIT_REFUSALS,
                    "Connections and calls that were refused or ended by a limit",
                    new Label("limit", limit.label()),
                    () -> doors.budgets().refusals().of(limit));
        }
    }
}
