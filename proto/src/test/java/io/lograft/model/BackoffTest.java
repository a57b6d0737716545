package io.lograft.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    @Test
    void thePauseDoublesUpToItsLimit() {
        Backoff backoff = new Backoff(20, 101);

        assertThat(IntStream.rangeClosed(1, 5).mapToLong(backoff::delayMs)).containsExactly(20L, 40L, 80L, 101L, 101L);
        assertThat(LongStream.iterate(0, backoff::afterMs).limit(6)).containsExactly(0L, 20L, 40L, 80L, 101L, 101L);
    }

    @Test
    void noNumberOfFailuresMakesThePauseShrink() {
        Backoff backoff = new Backoff(3, Long.MAX_VALUE);

        assertThat(IntStream.rangeClosed(1, 200).mapToLong(backoff::delayMs)).isSorted();
        assertThat(backoff.delayMs(Integer.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
        assertThat(LongStream.iterate(0, backoff::afterMs).limit(200)).isSorted();
    }

    @Test
    void settingsMayTurnThePauseOffOrLimitTheFirstOne() {
        assertThat(new Backoff(0, 1_000).delayMs(100)).isZero();
        assertThat(new Backoff(500, 100).delayMs(1)).isEqualTo(100);
        assertThat(new Backoff(500, 100).afterMs(0)).isEqualTo(100);
    }
}
