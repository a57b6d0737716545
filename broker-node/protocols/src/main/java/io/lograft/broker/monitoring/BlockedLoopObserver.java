package io.lograft.broker.monitoring;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.model.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reports the event loops that run no task, because their requests wait before anything can track them. For one thread at a time. */
public final class BlockedLoopObserver implements BrokerHealthObserver.Source {
    private final String requests;
    private final List<EventLoop> loops;
    private final Map<EventLoop, Long> stepCounts = new HashMap<>();

    /** {@code requests} names those that the loops serve, such as "fetches". */
    public BlockedLoopObserver(String requests, List<EventLoop> loops) {
        this.requests = requests;
        this.loops = loops;
    }

    @Override
    public void observe(HealthObservations observations) {
        for (int number = 0; number < loops.size(); number++) {
            EventLoop loop = loops.get(number);
            long count = loop.stepCount();
            if (count == stepCounts.getOrDefault(loop, -1L)) {
                observations.addCondition(
                        Problem.REQUESTS_FAILING, Optional.empty(), requests + " on thread " + number, "");
            } else {
                stepCounts.put(loop, count);
                // An idle loop must not seem blocked.
                loop.execute(() -> {});
            }
        }
    }
}
