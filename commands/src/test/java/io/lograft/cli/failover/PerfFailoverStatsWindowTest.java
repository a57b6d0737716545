package io.lograft.cli.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import org.junit.jupiter.api.Test;

class PerfFailoverStatsWindowTest {
    private static final long MS = 1_000_000;
    private static final long START = 5_000 * MS;

    private final PerfFailoverStatsWindow window = new PerfFailoverStatsWindow(2, START);

    @Test
    void thePartitionThatIsSilentForLongestDecides() {
        hear(0, 10);
        hear(1, 10);
        hear(0, 20);
        hear(1, 300);
        hear(0, 310);
        window.close(START + 320 * MS);

        PerfFailoverStatsWindow.Stats figures = window.stats();

        assertThat(figures.longestGapMs()).isEqualTo(290);
        assertThat(figures.stalls())
                .containsExactly(
                        new PerfFailoverStatsWindow.Stall(1, 10, 290), new PerfFailoverStatsWindow.Stall(0, 20, 290));
    }

    @Test
    void silenceCountsFromTheStartOfTheWindowAndUpToItsEnd() {
        hear(0, 150);
        window.close(START + 400 * MS);
        hear(1, 500);

        assertThat(window.stats().longestGapMs()).isEqualTo(400);
        assertThat(window.stats().stalls())
                .containsExactly(
                        new PerfFailoverStatsWindow.Stall(0, 0, 150),
                        new PerfFailoverStatsWindow.Stall(0, 150, 250),
                        new PerfFailoverStatsWindow.Stall(1, 0, 400));
    }

    @Test
    void itIsWritableOnceEveryPartitionHasTakenARecordThatWasDueLater() {
        long struck = START + 100 * MS;
        window.recordProgress(0, struck + MS, struck + 2 * MS);
        window.recordProgress(1, struck - MS, struck + 3 * MS);
        assertThat(window.isWritableSince(struck)).as("an old record").isFalse();
        window.recordProgress(1, struck, struck + 4 * MS);
        assertThat(window.isWritableSince(struck)).isTrue();
    }

    @Test
    void aWindowIsDecidedOnceEveryRecordHasItsOutcome() {
        window.sent();
        window.sent();
        window.sent();
        window.acknowledged(START, START + 7 * MS);
        window.failed(new LograftException(ErrorCode.UNAVAILABLE, "first"));
        assertThat(window.isDecided()).isFalse();
        assertThat(window.stats().undecided()).isOne();
        window.failed(new LograftException(ErrorCode.UNAVAILABLE, "second"));
        assertThat(window.isDecided()).isTrue();

        PerfFailoverStatsWindow.Stats figures = window.stats();

        assertThat(figures.records()).isEqualTo(3);
        assertThat(figures.failed()).isEqualTo(2);
        assertThat(figures.firstFailure()).isEqualTo("UNAVAILABLE: first");
        assertThat(figures.maxMs()).isBetween(7.0, 7.01);
    }

    private void hear(int partition, long atMs) {
        window.recordProgress(partition, START + atMs * MS, START + atMs * MS);
    }
}
