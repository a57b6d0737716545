package io.lograft.broker.mirror.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MirrorFetchSizeTest {
    @ParameterizedTest
    @CsvSource({"85, 8, 0, 4", "512, 8, 0, 8", "8192, 8, 0, 16", "8192, 1, 0, 4", "8192, 8, 4, 1"})
    void aFetchGrowsWithTheHeapAndThePartitionsUpToTheThrottle(
            long heapMib, int partitions, long throttleMib, int expectedMib) {
        assertThat(MirrorFetchSize.of(heapMib << 20, partitions, throttleMib << 20, 500))
                .isEqualTo(expectedMib << 20);
    }

    @ParameterizedTest
    @ValueSource(longs = {10_000, MirrorFetchSize.UNANSWERED})
    void aSlowLinkKeepsTheSmallFetchThatEndsBeforeItsTimeout(long lastFetchMs) {
        assertThat(MirrorFetchSize.of(8192L << 20, 8, 0, lastFetchMs)).isEqualTo(4 << 20);
    }
}
