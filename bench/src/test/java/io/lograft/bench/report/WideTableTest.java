package io.lograft.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WideTableTest {
    private final List<BenchSample> samples = new ArrayList<>();

    @Test
    void theWorstRowIsFirstWhetherItsFigureIsARateOrATime() {
        add("fast", BenchSample.KAFKA, "calls/s", 10, 20, 40);
        add("fast", BenchSample.KAFKA, BenchSample.BROKER_CPU, 8, 8, 8);
        add("fast", BenchSample.KAFKA_CLIENT, "calls/s", 50, 60, 80);
        add("fast", BenchSample.KAFKA_CLIENT, BenchSample.BROKER_CPU, 2, 4, 1);
        add("slow", BenchSample.REFERENCE, "s", 2);
        add("slow", BenchSample.SDK, "s", 8);
        add("level", BenchSample.BASELINE_SDK, "ms", 19);
        add("level", BenchSample.SDK, "ms", 20);

        assertThat(table()).isEqualTo("""
                | row | figure | Kafka or baseline | Lograft | lead | CPU |
                |---|---|---:|---:|---:|---:|
                | slow | s | 2.00 | 8.00 | 0.25 |  |
                | level | ms | 19.0 | 20.0 | 0.95 |  |
                | fast | calls/s | 20.0 (10.0–40.0) | 60.0 (50.0–80.0) | 3.00 | 0.25 |

                The median lead is 0.95. Rows that are behind by more than a tenth: 1 of 3.
                """);
    }

    @Test
    void aFailedRowIsFirstAndHasNoLead() {
        add("good", BenchSample.KAFKA, "s", 1);
        add("good", BenchSample.KAFKA_CLIENT, "s", 2);
        add("broken", BenchSample.KAFKA, "s", 9);
        add("broken", BenchSample.KAFKA_CLIENT, "s", 1);
        add("broken", BenchSample.KAFKA_CLIENT, BenchSample.FAILED, 1);

        assertThat(table())
                .containsSubsequence(
                        "| broken | s | 9.00 | 1.00 ✗ |  |  |",
                        "| good |",
                        "The median lead is 0.50.",
                        "1 of 1.",
                        "do not count: 1.",
                        "✗ A round failed.");
    }

    @Test
    void plainFiguresAndRowsThatWereLeftOutHaveTheirOwnTables() {
        add("plain", BenchSample.SDK, "ms", 1, 3);
        add("piped", "kcat", BenchSample.LEFT_OUT, 1);

        assertThat(table()).isEqualTo("""
                | row without a baseline | figure | Lograft |
                |---|---|---:|
                | plain | ms | 2.00 (1.00–3.00) |

                | row that was left out | missing |
                |---|---|
                | piped | kcat |
                """);
    }

    @Test
    void theManualKeepsTheRowsAndTheirRunApartFromTheOtherCases() throws IOException {
        List<BenchSample> earlier = new BenchResults(List.of())
                .updatedBy(List.of(
                        BenchSample.note("Monday."),
                        new BenchSample("write a", BenchSample.SDK, 1, BenchSample.P50, 1)));
        samples.add(BenchSample.note("Friday."));
        add("a slow row", BenchSample.KAFKA, "ms", 1);
        add("a slow row", BenchSample.KAFKA_CLIENT, "ms", 5);
        BenchResults all = new BenchResults(new BenchResults(earlier).updatedBy(samples));

        assertThat(BenchDocsWriter.manual(Files.readString(Path.of("../docs/reference/benchmarks.md")), all))
                .contains("<!-- bench:run -->\n\nMonday.\n\n<!--", "<!-- bench:wide -->\n\nFriday.\n\n| row |")
                .containsOnlyOnce("a slow row");
    }

    private void add(String row, String system, String figure, double... rounds) {
        for (int i = 0; i < rounds.length; i++) {
            samples.add(new BenchSample(WideTable.PREFIX + row, system, i + 1, figure, rounds[i]));
        }
    }

    private String table() {
        return WideTable.of(new BenchResults(samples));
    }
}
