package io.lograft.broker.remote.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BytePaceTest {
    @Test
    void aThreadThatWasOvertakenDoesNotWaitWithoutALimit() {
        BytePace pace = BytePace.unlimited();

        assertThat(pace.book(1 << 20, 1_040)).isZero();
        assertThat(pace.book(1 << 20, 1_000)).isZero();
        assertThat(pace.totalDelayMs()).isZero();
    }

    @Test
    void aThreadThatWasOvertakenWaitsOnlyForTheTransferBeforeIt() {
        BytePace pace = new BytePace(1_000);

        assertThat(pace.book(500, 1_040)).isZero();
        assertThat(pace.book(500, 1_000)).isEqualTo(500);
    }
}
