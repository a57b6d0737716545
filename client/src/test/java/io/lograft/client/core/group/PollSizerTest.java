package io.lograft.client.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PollSizerTest {
    private final PollSizer sizer = new PollSizer(300_000);
    private long nowMs;

    @Test
    void pollsWithinTheIntervalNeverShrink() {
        assertThat(limitAfter(2_000, 299_000)).isEqualTo(Integer.MAX_VALUE);
        assertThat(limitAfter(0, 900_000)).as("no records took that time").isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void aPollBeyondTheIntervalShrinksToHalfOfItAndGrowsWithTheHandlersSpeed() {
        assertThat(limitAfter(2_000, 400_000)).isEqualTo(750);
        assertThat(limitAfter(750, 200_000)).isEqualTo(750);
        assertThat(limitAfter(750, 7_500)).isEqualTo(15_000);
        assertThat(limitAfter(1, 900_000)).isEqualTo(1);
    }

    private int limitAfter(int recordCount, long busyMs) {
        sizer.pollEnded(recordCount, nowMs);
        nowMs += busyMs;
        return sizer.pollStarted(nowMs);
    }
}
