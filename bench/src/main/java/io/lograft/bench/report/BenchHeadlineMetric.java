package io.lograft.bench.report;

import java.util.ArrayList;
import java.util.List;

/**
 * One row of the README's table and plot. The list is fixed in advance, so the results cannot influence what is shown.
 */
public record BenchHeadlineMetric(String text, String caseName, String figure) {
    static final List<BenchHeadlineMetric> ALL = List.of(
            new BenchHeadlineMetric("keyed writes, client's defaults", "write keyed", BenchSample.RATE),
            new BenchHeadlineMetric("brokers' CPU time for them", "write keyed", BenchSample.BROKER_CPU),
            new BenchHeadlineMetric("keyed writes for 25 seconds", "write keyed for 25 s", BenchSample.RATE),
            new BenchHeadlineMetric("writes in large batches", "write 1 KiB", BenchSample.RATE),
            new BenchHeadlineMetric("reads by one group", "read 1 KiB, one group", BenchSample.RATE),
            new BenchHeadlineMetric("p50 at 25,000 records/s", "rate 25,000/s", BenchSample.P50),
            new BenchHeadlineMetric("p99 at 25,000 records/s", "rate 25,000/s", BenchSample.P99),
            new BenchHeadlineMetric("p99 with one slow disk", "slow disk, quorum", BenchSample.P99),
            new BenchHeadlineMetric("pause after a leader is killed", "kill-leader", BenchSample.LONGEST_WRITE));

    /** All of them have Kafka's client. */
    static final List<String> SYSTEMS = List.of(BenchSample.KAFKA, BenchSample.KAFKA_FSYNC, BenchSample.KAFKA_CLIENT);

    /** Returns a Markdown table with the figures and the verdict of each row. */
    public static String table(BenchResults results) {
        StringBuilder table = new StringBuilder(BenchTableFormatter.row(
                List.of("", "Kafka as it comes", "Kafka with fsync", "Lograft as it comes", "ahead, as they come")));
        table.append("|---|---:|---:|---:|---|\n");
        ALL.forEach(headline -> table.append(headline.row(results)));
        return table + BenchTableFormatter.legend(table.toString());
    }

    private String row(BenchResults results) {
        List<String> cells = new ArrayList<>(List.of(title()));
        for (String system : SYSTEMS) {
            cells.add(results.of(caseName, system, figure)
                            .map(BenchMedianMinMax::text)
                            .orElse("–")
                    + BenchTableFormatter.marks(results, caseName, system));
        }
        cells.add(BenchVerdict.of(results, caseName, figure)
                .map(verdict -> verdict.word)
                .orElse("not measured"));
        return BenchTableFormatter.row(cells);
    }

    String title() {
        return text + ", " + figure.substring(figure.lastIndexOf(", ") + 1).strip();
    }
}
