package io.lograft.broker.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PacerTest {
    private static long pauseAfter(Pacer pacer, double amount, long nowMs) {
        return pacer.waitMs(pacer.add(amount, nowMs), nowMs);
    }

    @Test
    void thePausesHoldTheRate() {
        Pacer pacer = new Pacer(1_000, 100);
        long nowMs = 5_000;
        for (int i = 0; i < 100; i++) {
            nowMs += pauseAfter(pacer, 100, nowMs);
        }
        // 10,000 bytes take ten seconds, less what may come at once.
        assertThat(nowMs - 5_000).isEqualTo(9_900);
        assertThat(pacer.isRested(nowMs)).isFalse();
        assertThat(pacer.isRested(nowMs + 100)).isTrue();
        assertThat(pauseAfter(pacer, 100, nowMs + 60_000)).isZero();
        assertThat(pauseAfter(pacer, 100, nowMs + 60_000)).isEqualTo(100);
    }

    @Test
    void anAmountTakesItsShareOfASecond() {
        assertThat(Pacer.msFor(50 << 20, 100 << 20)).isEqualTo(500);
        assertThat(Pacer.msFor(0, 1)).isZero();
        assertThat(pauseAfter(new Pacer((double) Pacer.UNLIMITED, 0), 1e19, 0)).isZero();
    }

    @Test
    void onlyARestartAtAnotherRateDropsThePauseThatIsOwed() {
        Pacer pacer = new Pacer(1_000, 100);
        long owedMs = pauseAfter(pacer, 1_000_000, 0);
        pacer.restartAt(1_000);
        assertThat(pacer.waitMs(0)).isEqualTo(owedMs);
        pacer.restartAt(2_000);
        assertThat(pauseAfter(pacer, 2_000, 0)).isEqualTo(900);
    }

    @Test
    void waitingWorkKeepsItsPlaceAtANewRate() {
        Pacer pacer = new Pacer(1_000, 0);
        double first = pacer.add(1_000, 0);
        double second = pacer.add(1_000, 0);

        pacer.limitTo(10_000);

        assertThat(pacer.waitMs(first, 0)).isEqualTo(100);
        assertThat(pacer.waitMs(second, 50)).isEqualTo(150);
    }
}
