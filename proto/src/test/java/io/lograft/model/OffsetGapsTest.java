package io.lograft.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OffsetGapsTest {
    private static final long BILLION = 1_000_000_000;

    private final OffsetGaps once = OffsetGaps.NONE.after(100, 0, 1);

    @Test
    void aJumpPassesAllThatIsKnownByABillion() {
        assertThat(once.bounds()).containsExactly(100L, 2 * BILLION);
        assertThat(OffsetGaps.NONE.after(0, 8 * BILLION - 1, 1).floor()).isEqualTo(9 * BILLION);
        assertThat(OffsetGaps.NONE.after(100, 0, 2).floor()).isEqualTo(4 * BILLION);
    }

    @Test
    void aGapWithoutRecordsAfterItJoinsTheNext() {
        assertThat(once.after(70, 0, 1).bounds()).containsExactly(70L, 4 * BILLION);
        assertThat(once.after(100, 0, 1).bounds()).containsExactly(100L, 4 * BILLION);
        assertThat(once.after(2 * BILLION, 0, 1).bounds()).containsExactly(100L, 4 * BILLION);
    }

    @Test
    void onlyTheNewestGapsAreKept() {
        OffsetGaps gaps = once;
        for (int i = 0; i < 9; i++) {
            gaps = gaps.after(gaps.floor() + 1, 0, 1);
        }
        assertThat(gaps.bounds()).hasSize(6).endsWith(18 * BILLION + 1, 20 * BILLION);
    }

    @Test
    void countingLeavesTheGapsOut() {
        OffsetGaps twice = once.after(2 * BILLION + 5, 0, 1);

        assertThat(twice.countBetween(90, 4 * BILLION + 1)).isEqualTo(16);
        assertThat(twice.countBetween(150, 2 * BILLION + 2)).isEqualTo(2);
        assertThat(twice.countBetween(150, 90)).isZero();
        assertThat(twice.before(4 * BILLION + 1, 16)).isEqualTo(90);
        assertThat(twice.before(4 * BILLION + 1, 1)).isEqualTo(4 * BILLION);
        assertThat(twice.shifted(150, -10)).isEqualTo(90);
        assertThat(twice.shifted(90, 16)).isEqualTo(4 * BILLION + 1);
        assertThat(twice.shifted(90, Long.MAX_VALUE - 100)).isEqualTo(Long.MAX_VALUE);
    }
}
