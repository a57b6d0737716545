package io.lograft.broker.app.listeners;

import io.lograft.broker.budget.ConnectionTable.Census;
import io.lograft.broker.budget.GroupBudget;
import io.lograft.broker.budget.Limit;
import io.lograft.broker.budget.ProducerBudget;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.transport.ConnectionAdmission;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Registers the metrics of the broker's resource limits: usage and limit of connections, producer states and group
 * state, and the number of refusals by each limit.
 */
public final class BudgetMeters {
    private static final Map<String, ToIntFunction<Census>> KINDS = Map.of(
            "client", Census::clients, "broker", Census::brokers, "new", Census::notSignedIn, "http", Census::http);

    private BudgetMeters() {}

    public static void register(
            MicrometerMetrics metrics, ConnectionAdmission admission, ProducerBudget producers, GroupBudget groups) {
        KINDS.forEach((kind, count) ->
                metrics.register(Metric.CONNECTIONS, kind, () -> count.applyAsInt(admission.census())));
        metrics.register(Metric.CONNECTIONS_LIMIT, () -> admission.limits().clientsMax());
        metrics.register(Metric.PRODUCER_STATES, producers::states);
        metrics.register(Metric.PRODUCER_STATES_LIMIT, producers::statesMax);
        metrics.register(Metric.GROUP_STATE_BYTES, groups::bytes);
        metrics.register(Metric.GROUP_STATE_LIMIT, groups::bytesMax);
        for (Limit limit : Limit.values()) {
            metrics.register(
                    Metric.LIMIT_REFUSALS,
                    limit.label(),
                    () -> admission.budgets().refusals().of(limit)
                            + producers.refusals().of(limit)
                            + groups.refusals().of(limit));
        }
    }
}
