package io.lograft.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaTrafficMeterTest {
    @Test
    void ratesFollowASteadyLoadAndFallToNothing() {
        ReplicaTrafficMeter traffic = new ReplicaTrafficMeter();
        for (int i = 0; i < 60; i++) {
            traffic.produced(20, 2_000);
            assertThat(traffic.sample(2_000)).isEqualTo(new ReplicaTrafficMeter.Flow(20, 2_000, 0));
        }
        assertThat(traffic.rates().producedBytes()).isBetween(999.0, 1_000.0);

        IntStream.range(0, 200).forEach(i -> traffic.sample(1_000));
        assertThat(traffic.rates()).isEqualTo(ReplicaTrafficMeter.Flow.NONE);
    }
}
