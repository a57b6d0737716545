package io.lograft.broker.monitoring;

import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.model.Problem;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Reports the limits whose counts of refusals keep rising. For one thread at a time. */
public final class LimitRefusalObserver implements BrokerHealthObserver.Source {
    /**
     * The limits at which any client is refused. The others refuse only a client that has used up its own share, or is too
     * slow. The limit on producers reports itself.
     */
    private static final List<OverloadLimitName> SHARED = List.of(
            OverloadLimitName.CONNECTIONS,
            OverloadLimitName.CONNECTION_RATE,
            OverloadLimitName.OPEN_FILES,
            OverloadLimitName.FETCH_MEMORY,
            OverloadLimitName.GROUP_STATE,
            OverloadLimitName.HEAP);

    private final List<LimitRejectionCounter> counters;
    private final UnservedRequestTracker refusals;
    private final Map<OverloadLimitName, Long> lastCounts = new EnumMap<>(OverloadLimitName.class);

    public LimitRefusalObserver(List<LimitRejectionCounter> counters, LongSupplier nowMs) {
        this.counters = counters;
        this.refusals = new UnservedRequestTracker(nowMs);
    }

    @Override
    public void observe(HealthObservations observations) {
        for (OverloadLimitName limit : SHARED) {
            long count =
                    counters.stream().mapToLong(counter -> counter.of(limit)).sum();
            if (count > lastCounts.getOrDefault(limit, 0L)) {
                lastCounts.put(limit, count);
                refusals.failed(Flow.withoutOffset(Problem.LIMIT_REFUSING, limit.label()), "");
            }
        }
        refusals.unserved().forEach(refused -> observations.addRequests(Optional.empty(), refused));
    }
}
