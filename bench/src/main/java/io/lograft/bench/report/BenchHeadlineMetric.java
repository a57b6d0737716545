package io.lograft.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One row of the manual's summary. The list is fixed in advance, so the results cannot influence what is shown.
 */
public record BenchHeadlineMetric(String text, String caseName, String figure) {
    static final BenchHeadlineMetric WRITES =
            new BenchHeadlineMetric("keyed writes, client's defaults", "write keyed", BenchSample.RATE);
    static final BenchHeadlineMetric READS =
            new BenchHeadlineMetric("reads by one group", "read 1 KiB, one group", BenchSample.RATE);
    static final BenchHeadlineMetric LATENCY =
            new BenchHeadlineMetric("p99 at 25,000 records/s", "rate 25,000/s", BenchSample.P99);
    static final BenchHeadlineMetric FAILOVER =
            new BenchHeadlineMetric("pause after a leader is killed", "kill-leader", BenchSample.LONGEST_WRITE);

    /** Those of the README's plot. */
    static final List<BenchHeadlineMetric> PLOTTED = List.of(WRITES, READS, LATENCY, FAILOVER);

    static final List<BenchHeadlineMetric> ALL = List.of(
            WRITES,
            new BenchHeadlineMetric("brokers' CPU time for them", "write keyed", BenchSample.BROKER_CPU),
            new BenchHeadlineMetric("keyed writes for 25 seconds", "write keyed for 25 s", BenchSample.RATE),
            new BenchHeadlineMetric("writes in large batches", "write 1 KiB", BenchSample.RATE),
            READS,
            new BenchHeadlineMetric("p50 at 25,000 records/s", "rate 25,000/s", BenchSample.P50),
            LATENCY,
            new BenchHeadlineMetric("p99 with one slow disk", "slow disk, quorum", BenchSample.P99),
            FAILOVER);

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
                            .map(range -> range.text(this::format))
                            .orElse("–")
                    + BenchTableFormatter.marks(results, caseName, system));
        }
        cells.add(BenchVerdict.of(results, caseName, figure)
                .map(verdict -> verdict.word)
                .orElse("not measured"));
        return BenchTableFormatter.row(cells);
    }

    String title() {
        return text + ", "
                + (BenchSample.isRate(figure)
                        ? "records/s"
                        : figure.substring(figure.lastIndexOf(", ") + 1).strip());
    }

    /** Rates are measured in thousands, but a unit of "1,000 records/s" would read like a fixed load. */
    String format(double value) {
        return BenchSample.isRate(figure)
                ? String.format(Locale.ROOT, "%,.0f", new BigDecimal(value * 1_000, new MathContext(3)))
                : BenchMedianMinMax.format(value);
    }

    /** Returns the README's sentence, which has Lograft's median ratios to Kafka as it comes. */
    static String sentence(BenchResults results) {
        return "Although Lograft fsyncs before it acknowledges and Kafka does not, it writes keyed records "
                + WRITES.ratio(results) + " times as fast as Kafka, and reads " + READS.ratio(results)
                + " times as fast.\n";
    }

    private String ratio(BenchResults results) {
        return BenchMedianMinMax.of(results.ratios(caseName, BenchSample.KAFKA_CLIENT, BenchSample.KAFKA, figure))
                .map(range -> String.format(Locale.ROOT, "%.1f", range.median()))
                .orElse("–");
    }
}
