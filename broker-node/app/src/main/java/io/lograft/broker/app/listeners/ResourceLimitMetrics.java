package io.lograft.broker.app.listeners;

import io.lograft.broker.budget.ConnectionLimitTracker.Counts;
import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.transport.ConnectionAdmission;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Registers the metrics of the broker's resource limits: usage and limit of connections, producer states, group
 * state and the heap budget, and the number of refusals by each limit.
 */
public final class ResourceLimitMetrics {
    private static final Map<String, ToIntFunction<Counts>> KINDS = Map.of(
            "client", Counts::clients, "broker", Counts::brokers, "new", Counts::unauthenticated, "http", Counts::http);

    private ResourceLimitMetrics() {}

    public static void register(
            MicrometerMetrics metrics,
            ConnectionAdmission admission,
            ProducerStateBudget producers,
            GroupCoordinatorMemoryBudget groups,
            TransactionalIdMemoryBudget transactionalIds) {
        KINDS.forEach((kind, count) ->
                metrics.register(Metric.CONNECTIONS, kind, () -> count.applyAsInt(admission.counts())));
        metrics.register(Metric.CONNECTIONS_LIMIT, () -> admission.limits().clientsMax());
        metrics.register(Metric.PRODUCER_STATES, producers::states);
        metrics.register(Metric.PRODUCER_STATES_LIMIT, producers::statesMax);
        metrics.register(Metric.GROUP_STATE_BYTES, groups::bytes);
        metrics.register(Metric.GROUP_STATE_LIMIT, groups::bytesMax);
        HeapBudget heap = admission.budgets().heap();
        for (MemoryBudgetCategory use : heap.categories()) {
            metrics.register(Metric.HEAP_BUDGET_BYTES, use.label(), () -> heap.usedBytes(use));
            metrics.register(Metric.MEMORY_USED, use.label(), () -> heap.usedBytes(use));
        }
        for (MemoryBudgetCategory use :
                List.of(MemoryBudgetCategory.KAFKA_REQUESTS, MemoryBudgetCategory.PRODUCE_APPENDED)) {
            metrics.register(Metric.MEMORY_WAITS, use.label(), () -> heap.waitCount(use));
        }
        admission
                .bufferUsage()
                .forEach((use, bytes) -> metrics.register(Metric.MEMORY_USED, use.label(), bytes::getAsLong));
        for (MemoryBudgetCategory use : MemoryBudgetCategory.values()) {
            metrics.register(Metric.MEMORY_LIMIT, use.label(), () -> heap.plan().bytes(use));
        }
        metrics.register(Metric.HEAP_BUDGET_LIMIT, heap::sharedBytes);
        for (OverloadLimitName limit : OverloadLimitName.values()) {
            metrics.register(
                    Metric.LIMIT_REFUSALS,
                    limit.label(),
                    () -> admission.budgets().refusals().of(limit)
                            + producers.refusals().of(limit)
                            + groups.refusals().of(limit)
                            + transactionalIds.refusals().of(limit));
        }
    }
}
