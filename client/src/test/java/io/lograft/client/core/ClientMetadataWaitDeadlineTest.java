package io.lograft.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClientMetadataWaitDeadlineTest {
    private final ClientMetadataWaitDeadline patience = new ClientMetadataWaitDeadline(10_000, 120_000, 1_000);

    @Test
    void aBrokerThatAnswersIsGivenTheShorterTime() {
        assertThat(patience.leftMs(true, 1_000)).isEqualTo(10_000);
        assertThat(patience.leftMs(true, 11_000)).isZero();
    }

    @Test
    void untilABrokerAnswersTheTimeDoesNotCount() {
        assertThat(patience.leftMs(false, 1_000)).isPositive();
        assertThat(patience.leftMs(false, 60_000)).isPositive();
        assertThat(patience.leftMs(true, 61_000)).isEqualTo(10_000);
        assertThat(patience.leftMs(false, 70_000)).isPositive();
        assertThat(patience.leftMs(true, 71_000)).isEqualTo(10_000);
    }

    @Test
    void theWholeTimeIsTheMost() {
        assertThat(patience.leftMs(false, 120_900)).isEqualTo(100);
        assertThat(patience.leftMs(true, 120_950)).isEqualTo(50);
        assertThat(patience.leftMs(false, 121_000)).isZero();
    }
}
