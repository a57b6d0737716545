package io.lograft.broker.app.listeners;

import io.lograft.broker.budget.ConnectionTable.Census;
import io.lograft.broker.budget.Limit;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.transport.ConnectionAdmission;
import java.util.Map;
import java.util.function.ToIntFunction;

/** The metrics of connections and of refusals by a limit. */
final class BudgetMeters {
    private static final Map<String, ToIntFunction<Census>> KINDS = Map.of(
            "client", Census::clients, "broker", Census::brokers, "new", Census::notSignedIn, "http", Census::http);

    private BudgetMeters() {}

    static void register(MicrometerMetrics metrics, ConnectionAdmission admission) {
        KINDS.forEach((kind, count) ->
                metrics.register(Metric.CONNECTIONS, kind, () -> count.applyAsInt(admission.census())));
        metrics.register(Metric.CONNECTIONS_LIMIT, () -> admission.limits().clientsMax());
        for (Limit limit : Limit.values()) {
            metrics.register(
                    Metric.LIMIT_REFUSALS,
                    limit.label(),
                    () -> admission.budgets().refusals().of(limit));
        }
    }
}
