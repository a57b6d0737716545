package io.lograft.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BenchMedianMinMaxTest {
    @Test
    void anOutlierMovesOnlyTheMaximum() {
        assertThat(BenchMedianMinMax.of(900, 1, 2)).contains(new BenchMedianMinMax(2, 1, 900, 3));
    }

    @Test
    void theMedianOfAnEvenCountIsBetweenTheMiddleTwo() {
        assertThat(BenchMedianMinMax.of(4, 1, 2, 9).orElseThrow().median()).isEqualTo(3);
        assertThat(BenchMedianMinMax.of()).isEmpty();
    }

    @Test
    void figuresHaveAboutThreeDigits() {
        assertThat(BenchMedianMinMax.of(0.504, 12.34, 8980.2).orElseThrow().text())
                .isEqualTo("12.3 (0.50–8,980)");
        assertThat(BenchMedianMinMax.of(99.97).orElseThrow().text()).isEqualTo("100");
    }
}
