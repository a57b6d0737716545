package io.lograft.client.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QueuePrefetchEstimatorTest {
    private static final long ROUND_TRIP_MS = 200;

    private final QueuePrefetchEstimator prefetch = new QueuePrefetchEstimator(1_000);
    private long nowMs;

    @Test
    void aFastWorkerFarFromItsLeaderReachesTheLimit() {
        rounds(12, 0);

        assertThat(prefetch.records(nowMs)).isEqualTo(1_000);
    }

    @Test
    void aWorkerTakesWhatItFinishesInAMoment() {
        rounds(12, 10);

        assertThat(prefetch.records(nowMs)).isBetween(4, 5);
    }

    @Test
    void aSlowRecordOrALongPauseEndsIt() {
        rounds(5, 0);
        prefetch.finished(60, nowMs);
        assertThat(prefetch.records(nowMs)).isZero();

        rounds(5, 0);
        assertThat(prefetch.records(nowMs)).isPositive();
        assertThat(prefetch.records(nowMs + 5_000)).isZero();
    }

    private void rounds(int count, long handlerMs) {
        for (int round = 0; round < count; round++) {
            for (int left = prefetch.records(nowMs) + 1; left > 0; left--) {
                nowMs += handlerMs;
                prefetch.finished(handlerMs, nowMs);
            }
            nowMs += ROUND_TRIP_MS;
        }
    }
}
