package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.app.process.FullCollectionForecast.Heap;
import io.lograft.broker.app.process.FullCollectionForecast.Pause;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FullCollectionForecastTest {
    private static final long MIB = 1 << 20;

    private final FullCollectionForecast forecast = new FullCollectionForecast(1, untimed(30, 0), 0);

    @Test
    void whateverSurvivesWithoutTrafficCountsAsLive() {
        forecast.observe(untimed(300, 0), MIB);

        assertThat(forecast.pauseMs()).isEqualTo(299 * 4);
    }

    @Test
    void stateThatGrowsBesideSteadyTrafficCountsAsLive() {
        for (int step = 1; step <= 100; step++) {
            forecast.observe(untimed(30 + step, 0), step * 200L * MIB);
        }

        assertThat(forecast.liveBytes()).isEqualTo(130 * MIB);
    }

    @Test
    void recordsDoNotCountUntilTheOldGenerationIsFoundToHoldThem() {
        forecast.observe(untimed(30, 0), 500 * MIB);
        forecast.observe(untimed(400, 0), 500 * MIB);
        assertThat(forecast.liveBytes()).isEqualTo(30 * MIB);

        forecast.observe(untimed(350, 320), 900 * MIB);
        assertThat(forecast.liveBytes()).isEqualTo(320 * MIB);
    }

    @Test
    void aTimedPauseGrowsWithTheLiveHeapButDoesNotShrinkWithIt() {
        Optional<Pause> pause = Optional.of(new Pause(150, 50 * MIB));
        forecast.observe(new Heap(50 * MIB, 50 * MIB, pause), 0);
        assertThat(forecast.pauseMs()).isEqualTo(150);

        forecast.observe(new Heap(100 * MIB, 50 * MIB, pause), 0);
        assertThat(forecast.pauseMs()).isEqualTo(300);

        forecast.observe(new Heap(20 * MIB, 20 * MIB, pause), 0);
        assertThat(forecast.pauseMs()).isEqualTo(150);
    }

    @Test
    void aQuarterOfACoreTakesFourTimesAsLong() {
        assertThat(new FullCollectionForecast(0.25, untimed(30, 0), 0).pauseMs())
                .isEqualTo(4 * forecast.pauseMs());
    }

    @Test
    void theFirstGuessDoesNotCountOnAllCoresOfALargeNode() {
        assertThat(new FullCollectionForecast(63, untimed(1_000, 0), 0).pauseMs())
                .isEqualTo(2_000);
    }

    @Test
    void aShortPauseProvesNothingWithinAQuota() {
        Heap heap = new Heap(30 * MIB, 30 * MIB, Optional.of(new Pause(20, 30 * MIB)));

        assertThat(new FullCollectionForecast(0.25, heap, 0).pauseMs()).isEqualTo(480);
    }

    private static Heap untimed(long survivingMib, long markedMib) {
        return new Heap(survivingMib * MIB, markedMib * MIB, Optional.empty());
    }
}
