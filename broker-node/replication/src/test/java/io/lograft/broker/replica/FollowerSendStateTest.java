package io.lograft.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FollowerSendStateTest {
    @ParameterizedTest
    @ValueSource(longs = {10_000, 10_001, 10_249})
    void aLoneHighWatermarkWaitsForABatchButAtMostHalfASecond(long sentMs) {
        FollowerSendState state = new FollowerSendState();
        state.restartAt(0);
        state.sending(0, 0, sentMs);
        state.sent(1, 100, true);

        assertThat(state.lazyUpdateDueMs(0)).isEqualTo(Long.MAX_VALUE);
        assertThat(state.lazyUpdateDueMs(1) - sentMs).isBetween(250L, 500L);
    }
}
