package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MirrorFetchSizerTest {
    private static final int MIB = 1 << 20;
    private static final MirrorFetchSizer.Bounds BOUNDS = new MirrorFetchSizer.Bounds(24 * MIB, 0, 1, 0);

    private final MirrorFetchSizer windows = new MirrorFetchSizer();
    private long nowMs;

    @Test
    void aWindowDoublesUpToItsPartOfTheMemoryAndShrinksOnASlowLink() {
        assertThat(IntStream.of(60, 60, 60, 60, 8_000, 60).map(ms -> filledIn(ms) / MIB))
                .containsExactly(1, 2, 4, 8, 8, 2);
    }

    @Test
    void aThrottleKeepsFetchesSmall() {
        assertThat(windows.open(1, new MirrorFetchSizer.Bounds(24 * MIB, 0, 1, MIB), 0))
                .hasValue(MIB / 4);
    }

    @Test
    void recordsThatWaitForTheirCommitHoldFetchesBack() {
        assertThat(windows.open(1, new MirrorFetchSizer.Bounds(24 * MIB, 24 * MIB, 1, 0), 0))
                .isEmpty();
    }

    @Test
    void brokersWithBatchesBeyondTheMemoryTakeTurns() {
        assertThat(windows.open(1, BOUNDS, 0)).isPresent();
        windows.close(1, 30 * MIB, 1);

        assertThat(windows.open(1, BOUNDS, 1)).isPresent();
        assertThat(windows.open(2, BOUNDS, 1)).isEmpty();
        assertThat(windows.idle(Set.of(1, 2))).containsExactly(2);

        windows.close(1, 30 * MIB, 2);
        assertThat(windows.idle(Set.of(1, 2))).containsExactly(2, 1);
    }

    private int filledIn(long ms) {
        int bytes = windows.open(1, BOUNDS, nowMs).orElseThrow();
        nowMs += ms;
        windows.close(1, bytes, nowMs);
        return bytes;
    }
}
