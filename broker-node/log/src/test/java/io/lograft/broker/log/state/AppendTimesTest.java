package io.lograft.broker.log.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class AppendTimesTest {
    private static final long NOW_MS = Long.MAX_VALUE;

    @Test
    void tenYearsNeedFewMarksAndNoTimeIsEarlyOrMoreThanAnEighthLate() {
        long hourMs = 3_600_000;
        int hours = 87_600;
        AppendTimes times = AppendTimes.NONE;
        for (int offset = 0; offset < hours; offset++) {
            times = times.with(List.of(new AppendTimes.Mark(0, offset + 1L, offset * hourMs)))
                    .thinned(60_000);
        }

        assertThat(times.marks()).hasSizeLessThan(200);
        for (int offset = 0; offset < hours; offset += 7) {
            assertThat(times.timeOf(0, offset, NOW_MS) - offset * hourMs).isBetween(0L, (hours - offset) * hourMs / 8);
        }
        assertThat(AppendTimes.parse(times.lines())).contains(times);
    }

    @Test
    void recordsThatReplaceTruncatedOnesDoNotGetTheirTime() {
        AppendTimes times = new AppendTimes(List.of(new AppendTimes.Mark(3, 100, 1_000)));
        assertThat(times.timeOf(4, 60, NOW_MS)).isEqualTo(NOW_MS);

        times = times.with(List.of(new AppendTimes.Mark(4, 120, 2_000)));
        assertThat(times.timeOf(3, 40, NOW_MS)).isEqualTo(1_000);
        assertThat(times.timeOf(4, 60, NOW_MS)).isEqualTo(2_000);
    }

    @Test
    void theMarkOfAClockThatWasAheadIsReplaced() {
        AppendTimes times =
                AppendTimes.NONE.with(List.of(new AppendTimes.Mark(0, 10, 9_000), new AppendTimes.Mark(0, 20, 2_000)));
        assertThat(times.timeOf(0, 5, NOW_MS)).isEqualTo(2_000);
    }
}
