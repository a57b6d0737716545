package io.lograft.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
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

    @Test
    void aMeterAsksForSamplesOnlyFromItsFirstTrafficUntilItsRatesAreNothing() {
        ReplicaTrafficMeter traffic = new ReplicaTrafficMeter();
        AtomicInteger requests = new AtomicInteger();
        traffic.requestSamplesBy(requests::incrementAndGet);
        assertThat(requests).hasValue(0);

        for (Runnable use : List.<Runnable>of(() -> traffic.produced(1, 100), () -> traffic.fetched(100))) {
            use.run();
            use.run();
            assertThat(requests).hasValue(1);
            for (int samples = 0; requests.getAndSet(0) > 0; samples++) {
                assertThat(samples).isLessThan(200);
                traffic.sample(1_000);
            }
            assertThat(traffic.rates()).isEqualTo(ReplicaTrafficMeter.Flow.NONE);
        }
    }
}
