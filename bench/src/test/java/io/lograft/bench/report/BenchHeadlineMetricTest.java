package io.lograft.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.bench.cases.BenchCaseCatalog;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BenchHeadlineMetricTest {
    private final List<BenchSample> samples = new ArrayList<>();

    @Test
    void aLeadInEachRoundWinsEvenIfTheRangesOverlap() {
        add("a", BenchSample.RATE, 100, 120, 200, 240, 50, 60);
        add("a", BenchSample.P99, 100, 120, 200, 240, 50, 60);

        assertThat(verdict("a", BenchSample.RATE)).isEqualTo(BenchVerdict.LOGRAFT);
        assertThat(verdict("a", BenchSample.P99)).isEqualTo(BenchVerdict.KAFKA);
    }

    @Test
    void aWinnerNeedsATenthAndThreeQuartersOfTheRounds() {
        add("small", BenchSample.RATE, 100, 109, 100, 109, 100, 109);
        add("two of three", BenchSample.RATE, 1, 2, 1, 2, 2, 1);
        add("four of five", BenchSample.RATE, 1, 2, 1, 2, 2, 1, 1, 2, 1, 2);

        assertThat(verdict("small", BenchSample.RATE)).isEqualTo(BenchVerdict.LEVEL);
        assertThat(verdict("two of three", BenchSample.RATE)).isEqualTo(BenchVerdict.LEVEL);
        assertThat(verdict("four of five", BenchSample.RATE)).isEqualTo(BenchVerdict.LOGRAFT);
    }

    @Test
    void aSystemThatCouldNotKeepUpLoses() {
        add("a", BenchSample.P50, 10, 5);
        add("a", BenchSample.BEHIND, 0, 1);

        assertThat(verdict("a", BenchSample.P50)).isEqualTo(BenchVerdict.KAFKA);
    }

    @Test
    void lograftLosesACaseInWhichARoundHasFailed() {
        add("a", BenchSample.P50, 10, 5);
        samples.add(new BenchSample("a", BenchSample.KAFKA_CLIENT, 2, BenchSample.FAILED, 1));

        assertThat(verdict("a", BenchSample.P50)).isEqualTo(BenchVerdict.KAFKA);
    }

    @Test
    void aColdRoundIsMarkedAndStillHasAVerdict() {
        add("kill-leader", BenchSample.LONGEST_WRITE, 900, 100);
        add("kill-leader", BenchSample.COMPILING, 0.3, 0);

        assertThat(BenchHeadlineMetric.table(new BenchResults(samples)))
                .contains("| 900 ‡ | – | 100 | Lograft |", "| – | – | – | not measured |");
    }

    @Test
    void theSentenceNamesEveryWinOfKafkaAlsoOutsideTheTable() {
        add("read 1 KiB, one group", BenchSample.BROKER_CPU, 1, 2);
        add("read 1 KiB, five groups", BenchSample.RATE, 2, 1);
        add("write keyed", BenchSample.RATE, 1, 2);
        add("a new case", BenchSample.P50, 1, 2);

        assertThat(KafkaWinSummary.of(new BenchResults(samples)))
                .endsWith(": reads (CPU time, rate), a new case (latency).\n");
    }

    @Test
    void aSustainedCaseIsJudgedApartFromItsShortOne() {
        add("write keyed", BenchSample.RATE, 2, 1);
        add("write keyed for 25 s", BenchSample.RATE, 100, 200);
        add("write 1 KiB for 25 s", BenchSample.RATE, 2, 1);
        BenchResults results = new BenchResults(samples);

        assertThat(BenchHeadlineMetric.table(results))
                .contains("| keyed writes for 25 seconds, records/s | 100,000 | – | 200,000 | Lograft |");
        assertThat(KafkaWinSummary.of(results)).endsWith(": keyed writes (rate), sustained writes (rate).\n");
    }

    @Test
    void theReadmesSentenceHasTheMedianRatios() {
        add("write keyed", BenchSample.RATE, 100, 150, 100, 200, 10, 90);
        add("read 1 KiB, one group", BenchSample.RATE, 100, 90);

        assertThat(BenchHeadlineMetric.sentence(new BenchResults(samples)))
                .contains("records 2.0 times", "reads 0.9 times");
    }

    @Test
    void theDefaultRunHasTheCaseOfEachRow() {
        assertThat(new BenchCaseCatalog(new BenchOptions(Map.of())).of(BenchCaseCatalog.DEFAULT))
                .filteredOn(each -> each.after().isEmpty())
                .map(BenchCase::name)
                .containsAll(BenchHeadlineMetric.ALL.stream()
                        .map(BenchHeadlineMetric::caseName)
                        .toList());
    }

    private BenchVerdict verdict(String caseName, String figure) {
        return BenchVerdict.of(new BenchResults(samples), caseName, figure).orElseThrow();
    }

    /** Adds a round for each pair of Kafka's and Lograft's figure. */
    private void add(String caseName, String figure, double... pairs) {
        for (int i = 0; i < pairs.length; i += 2) {
            samples.add(new BenchSample(caseName, BenchSample.KAFKA, i / 2 + 1, figure, pairs[i]));
            samples.add(new BenchSample(caseName, BenchSample.KAFKA_CLIENT, i / 2 + 1, figure, pairs[i + 1]));
        }
    }
}
