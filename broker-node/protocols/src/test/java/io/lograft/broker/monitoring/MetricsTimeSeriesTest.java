package io.lograft.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.metrics.ReplicaTrafficMeter;
import io.lograft.broker.monitoring.MetricsTimeSeries.Measure;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetricsTimeSeriesTest {
    private static final long HOUR_MS = 3_600_000;
    private static final MetricsTimeSeries.Key TOTAL = key("");
    private static final MetricsTimeSeries.Key ORDERS = key("orders");

    private final MetricsTimeSeries timeline = new MetricsTimeSeries(1);

    @Test
    void aMissedStepIsAGapAndNotTheValueOfAnHourAgo() {
        for (long ms = 0; ms <= HOUR_MS; ms += MetricsTimeSeries.STEP_MS) {
            timeline.put(ms, Map.of(ORDERS, 1.0));
        }
        timeline.put(HOUR_MS + 20_000, Map.of(ORDERS, 2.0));

        assertThat(last(timeline, HOUR_MS + 30_000, ORDERS, 4)).isEqualTo("[1.0, NaN, 2.0, NaN]");
    }

    @Test
    void idleTopicsTakeNoRoomAndGiveItBackAfterAnHour() {
        timeline.put(0, Map.of(key("idle"), 0.0, ORDERS, 1.0));
        assertThat(timeline.isIncomplete()).isFalse();

        timeline.put(10_000, Map.of(key("late"), 1.0, TOTAL, 0.0));
        assertThat(timeline.until(10_000, key -> true)).containsOnlyKeys(ORDERS, TOTAL);
        assertThat(timeline.isIncomplete()).isTrue();

        timeline.put(HOUR_MS + 10_000, Map.of(key("late"), 1.0));
        assertThat(timeline.until(HOUR_MS + 10_000, key -> true)).containsOnlyKeys(key("late"));
        assertThat(timeline.isIncomplete()).isFalse();
    }

    @Test
    void aClockThatIsSetBackStartsTheHistoryAgain() {
        timeline.put(HOUR_MS, Map.of(ORDERS, 1.0));
        timeline.put(HOUR_MS - 20_000, Map.of(ORDERS, 2.0));

        assertThat(last(timeline, HOUR_MS, ORDERS, 3)).isEqualTo("[2.0, NaN, NaN]");
    }

    @Test
    void ratesComeFromSumsAndSurviveATopicThatIsCreatedAgain() {
        MetricsHistoryRecorder recorder = new MetricsHistoryRecorder(0);

        recorder.recordTraffic(10_000, Map.of("orders", bytes(1_000), "other", bytes(500)));
        recorder.recordTraffic(20_000, Map.of("orders", bytes(200), "other", bytes(600)));

        assertThat(last(recorder.timeline(), 20_000, ORDERS, 2)).isEqualTo("[100.0, 20.0]");
        assertThat(last(recorder.timeline(), 20_000, TOTAL, 2)).isEqualTo("[150.0, 30.0]");
    }

    private static ReplicaTrafficMeter.Flow bytes(double produced) {
        return new ReplicaTrafficMeter.Flow(0, produced, 0);
    }

    private static MetricsTimeSeries.Key key(String topic) {
        return new MetricsTimeSeries.Key(Measure.PRODUCED_BYTES, topic, "");
    }

    private static String last(MetricsTimeSeries timeline, long untilMs, MetricsTimeSeries.Key key, int count) {
        float[] values = timeline.until(untilMs, key::equals).get(key);
        return Arrays.toString(Arrays.copyOfRange(values, values.length - count, values.length));
    }
}
