package io.lograft.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BenchTableFormatterTest {
    private final List<BenchSample> samples = new ArrayList<>();

    @Test
    void theBestIsBoldAlsoIfItIsKafka() {
        add(BenchSample.KAFKA, BenchSample.RATE, 10, 20, 30);
        add(BenchSample.SDK, BenchSample.RATE, 40, 40, 50);
        add(BenchSample.KAFKA, BenchSample.P99, 2);
        add(BenchSample.SDK, BenchSample.P99, 3);

        assertThat(table())
                .contains(
                        "| case | 1,000 records/s | 20.0 (10.0–30.0) | **40.0 (40.0–50.0)** | 2.00 | 3 |",
                        "|  | p99, ms | **2.00** | 3.00 | 1.50 | 1 |");
    }

    @Test
    void aSystemThatFellBehindIsMarkedAndGivesNoRatio() {
        add(BenchSample.KAFKA, BenchSample.P99, 2);
        add(BenchSample.KAFKA, BenchSample.BEHIND, 1, 1, 0);
        add(BenchSample.SDK, BenchSample.P99, 3);
        add(BenchSample.SDK, BenchSample.BEHIND, 1, 0, 0);

        assertThat(table()).contains("| 2.00 † | **3.00** |  |", "† The system could not keep up");
    }

    @Test
    void aRatioIsTakenWithinEachRoundAndToBothKindsOfKafka() {
        add(BenchSample.KAFKA, BenchSample.RATE, 10, 20, 40);
        add(BenchSample.KAFKA_FSYNC, BenchSample.RATE, 5, 5, 20);
        add(BenchSample.KAFKA_CLIENT, BenchSample.RATE, 20, 10, 80);

        assertThat(table()).contains("| ÷ Kafka | ÷ Kafka with fsync | rounds |", "| 2.00 | 4.00 | 3 |");
    }

    @Test
    void failuresAndColdJvmsShow() {
        add(BenchSample.KAFKA, BenchSample.FAILED, 1);
        assertThat(table()).contains("| case |  | ✗ |");

        add(BenchSample.SDK, BenchSample.P50, 3);
        add(BenchSample.SDK, BenchSample.COMPILING, 0.3);
        assertThat(table()).contains("| case | p50, ms | ✗ | 3.00 ‡ |");
        assertThat(new BenchResults(samples).failedCases()).containsExactly("case");
    }

    @Test
    void aCaseThatIsMeasuredAgainReplacesItsResultsInPlace() {
        BenchSample other = new BenchSample("other", BenchSample.SDK, 1, BenchSample.P50, 7);
        BenchSample again = new BenchSample("case", BenchSample.SDK, 1, BenchSample.P50, 1.5);
        add(BenchSample.SDK, BenchSample.P50, 3, 4);
        samples.add(other);

        assertThat(new BenchResults(samples).updatedBy(List.of(BenchSample.parse(again.line()))))
                .containsExactly(again, other);
    }

    private void add(String system, String figure, double... values) {
        for (int round = 0; round < values.length; round++) {
            samples.add(new BenchSample("case", system, round + 1, figure, values[round]));
        }
    }

    private String table() {
        return BenchTableFormatter.table(new BenchResults(samples), List.of("case"));
    }
}
