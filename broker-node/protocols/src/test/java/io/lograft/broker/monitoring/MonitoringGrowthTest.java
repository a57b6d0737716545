package io.lograft.broker.monitoring;

import io.lograft.broker.metrics.ReplicaTrafficMeter;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The events and the metrics' history stop growing once they are full. */
final class MonitoringGrowthTest {
    @Test
    void eventsStayWithinTheirLimit() {
        EventLog events = new EventLog();

        Growth.assertNone(
                EventLog.EVENTS_MAX,
                step -> events.add(new EventLog.Entry(step, step, "topic", "event " + step, Optional.empty())),
                () -> Map.of("objects", ReachableObjects.count(events)));
    }

    @Test
    void theSeriesOfFormerTopicsAndGroupsExpire() {
        MetricsHistoryRecorder recorder = new MetricsHistoryRecorder(0);
        long hourMs = (long) MetricsTimeSeries.STEPS * MetricsTimeSeries.STEP_MS;

        Growth.assertNone(
                20,
                step -> {
                    long wallMs = (step + 1) * hourMs / 4;
                    String name = "guest-" + step;
                    recorder.recordTraffic(wallMs, Map.of(name, ReplicaTrafficMeter.Flow.NONE));
                    recorder.recordQueues(
                            wallMs, List.of(new MetricsHistoryRecorder.QueueBacklog(name, name, 1, 1, 1)));
                },
                () -> Map.of("objects", ReachableObjects.count(recorder)));
    }
}
