package io.lograft.broker.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterAgreedClockTest {
    private static final long WALL_MS = 1_800_000_000_000L;
    private static final long TEN_DAYS_MS = 864_000_000;

    private long nowMs = 5_000;
    private long wallMs = WALL_MS;
    private final ClusterAgreedClock agreement = new ClusterAgreedClock(new Clock() {
        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public long wallMs() {
            return wallMs;
        }
    });

    private void pass(long ms) {
        nowMs += ms;
        wallMs += ms;
    }

    private void agreed(long agreedMs) {
        agreement.recordControllerTime(wallMs, agreedMs);
    }

    @Test
    void theClockIsNotTrustedBeforeTheFirstAgreedTime() {
        assertThat(agreement.isTrusted()).isFalse();
        agreement.recordControllerTime(0, 0);
        assertThat(agreement.isTrusted()).isFalse();
        assertThat(agreement.wallMs()).isEqualTo(WALL_MS);
    }

    @Test
    void clocksMayDifferByAMinuteEitherWay() {
        for (int sign : new int[] {-1, 1}) {
            agreed(WALL_MS + sign * ClusterAgreedClock.DIFFERENCE_MS_MAX);
            assertThat(agreement.isTrusted()).isTrue();
            assertThat(agreement.wallMs()).isEqualTo(WALL_MS);
            agreed(WALL_MS + sign * (ClusterAgreedClock.DIFFERENCE_MS_MAX + 1));
            assertThat(agreement.isTrusted()).isFalse();
        }
    }

    @Test
    void theClockIsNotTrustedAfterALongSilence() {
        agreed(WALL_MS);
        pass(ClusterAgreedClock.SILENCE_MS_MAX);
        assertThat(agreement.isTrusted()).isTrue();
        pass(1);
        assertThat(agreement.isTrusted()).isFalse();
        agreed(wallMs);
        assertThat(agreement.isTrusted()).isTrue();
    }

    @Test
    void aClockThatIsFarFromMostOthersDoesNotCount() {
        agreed(WALL_MS - TEN_DAYS_MS);
        pass(100);
        assertThat(agreement.wallMs()).isEqualTo(WALL_MS - TEN_DAYS_MS + 100);
        assertThat(agreement.isTrusted()).isFalse();
    }

    @Test
    void whereClocksDifferNoneIsBelieved() {
        agreement.recordControllerTime(WALL_MS, ClusterAgreedClock.NO_AGREEMENT);
        assertThat(agreement.isTrusted()).isFalse();
        assertThat(agreement.wallMs()).isEqualTo(WALL_MS);
    }

    /** A controller of an earlier version tells its own clock only, which may be the wrong one. */
    @Test
    void aSingleOtherClockDecidesTrustButDoesNotSetTheTime() {
        agreement.recordControllerTime(WALL_MS + 10, 0);
        assertThat(agreement.isTrusted()).isTrue();
        agreement.recordControllerTime(WALL_MS + TEN_DAYS_MS, 0);
        assertThat(agreement.isTrusted()).isFalse();
        assertThat(agreement.wallMs()).isEqualTo(WALL_MS);
    }

    /** All brokers of a machine, or of a site, may have their clocks set by the same hand. */
    @Test
    void afterAJumpNothingIsTrustedForAWhileEvenIfAllClocksAgree() {
        agreed(WALL_MS);
        pass(100);
        wallMs += TEN_DAYS_MS;
        assertThat(agreement.isTrusted()).isFalse();
        agreed(wallMs);
        assertThat(agreement.isTrusted()).isFalse();
        pass(100_000);
        wallMs -= TEN_DAYS_MS;
        agreed(wallMs);
        pass(ClusterAgreedClock.SETTLE_MS - 1);
        agreed(wallMs);
        assertThat(agreement.isTrusted())
                .as("the time counts from the last jump")
                .isFalse();
        pass(1);
        assertThat(agreement.isTrusted()).isTrue();
    }

    @Test
    void aJumpIsKnownBeforeTheNextHeartbeatAndOnlyForAMoment() {
        agreed(WALL_MS);
        assertThat(agreement.hasJustJumped()).isFalse();

        wallMs += TEN_DAYS_MS;
        assertThat(agreement.hasJustJumped()).isTrue();

        pass(ClusterAgreedClock.COMPARISON_MS);
        assertThat(agreement.hasJustJumped()).isFalse();
    }
}
