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
    void theSummaryNamesTheCasesThatEitherSystemWins() {
        add("write 1 KiB", BenchSample.RATE, 100, 150);
        add("write 1 KiB, zstd", BenchSample.RATE, 100, 110);
        add("slow disk", BenchSample.P99, 10, 400);

        assertThat(BenchHeadlineMetric.summary(new BenchResults(samples)))
                .contains(
                        "**Lograft is ahead:** writing.",
                        "**The two are within a fifth:** writing with zstd.",
                        "**Kafka is ahead:** p99 just after one disk turns slow.",
                        "**Not compared:** reading by one group,");
    }

    @Test
    void aSystemThatCouldNotKeepUpIsNotAhead() {
        add("keyed 1,000/s, 100 partitions", BenchSample.P50, 10, 5);
        add("keyed 1,000/s, 100 partitions", BenchSample.BEHIND, 0, 1);

        assertThat(BenchHeadlineMetric.summary(new BenchResults(samples)))
                .contains("**Kafka is ahead:** p50 on a local disk.");
    }

    @Test
    void theDefaultRunHasTheCaseOfEachHeadline() {
        assertThat(new BenchCaseCatalog(new BenchOptions(Map.of())).of(BenchCaseCatalog.DEFAULT))
                .map(BenchCase::name)
                .containsAll(BenchHeadlineMetric.ALL.stream()
                        .map(BenchHeadlineMetric::caseName)
                        .toList());
    }

    private void add(String caseName, String figure, double kafka, double lograft) {
        samples.add(new BenchSample(caseName, BenchSample.KAFKA, 1, figure, kafka));
        samples.add(new BenchSample(caseName, BenchSample.KAFKA_CLIENT, 1, figure, lograft));
    }
}
