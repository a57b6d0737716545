package io.lograft.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.monitoring.MetricsHistoryRecorder.QueueBacklog;
import io.lograft.broker.monitoring.MetricsTimeSeries.Measure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MetricsHistoryRecorderTest {
    private static final long NOW_MS = 10_000_000;

    private final MetricsHistoryRecorder recorder = new MetricsHistoryRecorder(0);

    private float newest(Measure measure, String topic, String group) {
        MetricsTimeSeries.Key key = new MetricsTimeSeries.Key(measure, topic, group);
        return recorder.timeline().until(NOW_MS, key::equals).get(key)[MetricsTimeSeries.STEPS - 1];
    }

    @Test
    void aQueuesPartitionsAddUpButForTheirAge() {
        recorder.recordQueues(
                NOW_MS,
                List.of(
                        new QueueBacklog("mail", "orders", 3, 4_000, 1),
                        new QueueBacklog("mail", "orders", 5, 2_000, 6)));

        assertThat(newest(Measure.LAG_RECORDS, "orders", "mail")).isEqualTo(8);
        assertThat(newest(Measure.LAG_SECONDS, "orders", "mail")).isEqualTo(4);
        assertThat(newest(Measure.DEAD_RECORDS, "orders", "mail")).isEqualTo(7);
    }

    @Test
    void cpuIsTheCoresInUseSinceTheLastSample() {
        recorder.recordProcess(NOW_MS - 10_000, Optional.of(Duration.ofSeconds(100)), 1);
        recorder.recordProcess(NOW_MS, Optional.of(Duration.ofSeconds(115)), 2);

        assertThat(newest(Measure.CPU_CORES, "", "")).isEqualTo(1.5f);
    }
}
