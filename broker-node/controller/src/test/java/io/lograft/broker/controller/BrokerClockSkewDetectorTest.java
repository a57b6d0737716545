package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.ClusterAgreedClock;
import io.lograft.model.BrokerId;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BrokerClockSkewDetectorTest {
    private static final long WALL_MS = 1_800_000_000_000L;
    private static final long TEN_DAYS_MS = 864_000_000;

    private final BrokerClockSkewDetector survey = new BrokerClockSkewDetector();

    private void record(int broker, long wallMs, long nowMs) {
        survey.record(new BrokerId(broker), wallMs, nowMs);
    }

    @Test
    void theMajorityOfClocksOutvotesOneSkewedClock() {
        record(1, WALL_MS + TEN_DAYS_MS, 1_000);
        record(2, WALL_MS, 1_000);
        record(3, WALL_MS + 50, 1_100);
        assertThat(survey.agreedWallMs(1_100)).isBetween(WALL_MS, WALL_MS + 100);
        record(1, WALL_MS - TEN_DAYS_MS, 1_200);
        assertThat(survey.agreedWallMs(1_200)).isBetween(WALL_MS, WALL_MS + 200);
    }

    @Test
    void oneClockAgreesWithItselfAndTwoMayDiffer() {
        assertThat(survey.agreedWallMs(1_000)).as("nobody told").isZero();
        record(1, WALL_MS, 1_000);
        assertThat(survey.agreedWallMs(1_500)).isEqualTo(WALL_MS + 500);
        record(2, WALL_MS + TEN_DAYS_MS, 1_500);
        assertThat(survey.agreedWallMs(1_500)).isEqualTo(ClusterAgreedClock.NO_AGREEMENT);
        record(2, WALL_MS + 500 + BrokerClockSkewDetector.DIFFERENCE_MS_MAX, 1_500);
        assertThat(survey.agreedWallMs(1_500)).isPositive();
    }

    @Test
    void aBrokerThatIsSilentOrOfAnOlderVersionDoesNotCount() {
        record(1, WALL_MS, 1_000);
        record(2, WALL_MS + TEN_DAYS_MS, 1_000);
        record(3, 0, 1_000);
        long laterMs = 1_001 + BrokerClockSkewDetector.SILENCE_MS_MAX;
        record(1, WALL_MS + laterMs - 1_000, laterMs);
        assertThat(survey.agreedWallMs(laterMs)).isEqualTo(WALL_MS + laterMs - 1_000);
    }

    @Test
    void theWrongClocksAreThoseThatDifferFromMost() {
        assertThat(survey.skewedBrokers(WALL_MS, 1_000)).isEmpty();
        record(1, WALL_MS, 1_000);
        record(2, WALL_MS - TEN_DAYS_MS, 1_000);
        assertThat(survey.skewedBrokers(WALL_MS, 1_000))
                .as("between two the controller's counts")
                .isEqualTo(Map.of(new BrokerId(2), -TEN_DAYS_MS));
        record(3, WALL_MS - TEN_DAYS_MS, 1_000);
        assertThat(survey.skewedBrokers(WALL_MS, 1_000))
                .as("most differ from the controller's")
                .isEqualTo(Map.of(new BrokerId(1), TEN_DAYS_MS));
    }
}
