package io.lograft.bench.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BenchRoundPolicyTest {
    private final BenchRoundPolicy policy = new BenchRoundPolicy(5, 100);

    @Test
    void warmingUpEndsWhenTheCompilersAreQuiet() {
        assertThat(policy.warmsAgain(0.06, 0, 10)).isTrue();
        assertThat(policy.warmsAgain(0.04, 0, 10)).isFalse();
    }

    @Test
    void warmingUpLeavesTimeForTheMeasuredRounds() {
        assertThat(policy.warmsAgain(0.5, 40, 10)).isTrue();
        assertThat(policy.warmsAgain(0.5, 41, 10)).isFalse();
    }

    @Test
    void aLateCaseLosesRoundsButNeverTheFirst() {
        assertThat(policy.measuresAgain(5, 0, 10, 50)).isFalse();
        assertThat(policy.measuresAgain(4, 90, 10, 50)).isTrue();
        assertThat(policy.measuresAgain(3, 95, 10, 50)).isFalse();
        assertThat(policy.measuresAgain(2, 95, 10, 50)).isTrue();
        assertThat(policy.measuresAgain(1, 145, 10, 50)).isFalse();
        assertThat(policy.measuresAgain(0, 999, 10, 50)).isTrue();
    }
}
