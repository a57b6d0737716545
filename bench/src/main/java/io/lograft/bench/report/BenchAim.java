package io.lograft.bench.report;

import java.util.List;
import java.util.Optional;

/**
 * A ratio to Kafka that the project aims for, with both systems measured in the same run.
 *
 * @param ratio the least ratio for a rate, and the greatest for every other figure
 */
public record BenchAim(String caseName, String figure, String system, double ratio) {
    static final List<BenchAim> ALL = List.of(
            new BenchAim("write keyed", BenchSample.RATE, BenchSample.KAFKA_CLIENT, 1.05),
            new BenchAim("write keyed", BenchSample.BROKER_CPU, BenchSample.KAFKA_CLIENT, 0.6),
            new BenchAim("write keyed for 25 s", BenchSample.RATE, BenchSample.KAFKA_CLIENT, 1.25),
            new BenchAim("write 1 KiB", BenchSample.BROKER_CPU, BenchSample.KAFKA_CLIENT, 0.65),
            new BenchAim("write 1 KiB, lz4", BenchSample.BROKER_CPU, BenchSample.KAFKA_CLIENT, 0.8),
            new BenchAim("write 1 KiB, lz4", BenchSample.RATE, BenchSample.SDK, 1.25),
            new BenchAim("write 1 KiB, zstd", BenchSample.RATE, BenchSample.SDK, 1.15),
            new BenchAim("rate 25,000/s", BenchSample.P50, BenchSample.KAFKA_CLIENT, 1),
            new BenchAim("rate 25,000/s", BenchSample.P99, BenchSample.KAFKA_CLIENT, 0.65),
            new BenchAim("rate 25,000/s", BenchSample.BROKER_CPU, BenchSample.KAFKA_CLIENT, 0.55),
            new BenchAim("slow disk, quorum", BenchSample.P99, BenchSample.KAFKA_CLIENT, 0.7),
            new BenchAim("keyed 1,000/s, 100 partitions", BenchSample.BROKER_CPU, BenchSample.KAFKA_CLIENT, 0.45),
            new BenchAim("keyed 1,000/s, 100 partitions", BenchSample.BROKER_CPU, BenchSample.SDK, 0.45),
            new BenchAim("read 1 KiB, one group", BenchSample.BROKER_CPU, BenchSample.SDK, 1.4),
            new BenchAim("TLS, one writer and three groups", BenchSample.RATE, BenchSample.KAFKA_CLIENT, 2),
            new BenchAim("TLS, one writer and three groups", BenchSample.BROKER_CPU, BenchSample.KAFKA_CLIENT, 0.5),
            new BenchAim("memory after bulk traffic", BenchSample.MEMORY_PEAK, BenchSample.KAFKA_CLIENT, 0.5),
            new BenchAim("memory after bulk traffic", BenchSample.MEMORY_AT_REST, BenchSample.KAFKA_CLIENT, 1.1));

    /** Returns a Markdown table with the median, minimum and maximum of the rounds' ratios for each aim. */
    public static String table(BenchResults results) {
        StringBuilder table = new StringBuilder(
                BenchTableFormatter.row(List.of("case", "figure", "system", "÷ Kafka", "rounds", "aim", "outcome")));
        table.append("|---|---|---|---:|---:|---:|---|\n");
        ALL.forEach(aim -> table.append(aim.row(results)));
        return table + BenchTableFormatter.legend(table.toString());
    }

    private String row(BenchResults results) {
        Optional<BenchMedianMinMax> ratios =
                BenchMedianMinMax.of(results.ratios(caseName, system, BenchSample.KAFKA, figure));
        String kafkaMarks = BenchTableFormatter.marks(results, caseName, BenchSample.KAFKA);
        String measured = ratios.map(BenchMedianMinMax::text).orElse("")
                + BenchTableFormatter.marks(results, caseName, system)
                + (kafkaMarks.isEmpty() ? "" : " (Kafka:" + kafkaMarks + ")");
        return BenchTableFormatter.row(List.of(
                caseName,
                figure,
                system,
                measured.strip(),
                String.valueOf(ratios.map(BenchMedianMinMax::rounds).orElse(0)),
                BenchMedianMinMax.format(ratio),
                ratios.map(this::outcome).orElse("not measured")));
    }

    private String outcome(BenchMedianMinMax ratios) {
        if (isMetBy(ratios.min()) != isMetBy(ratios.max())) {
            return "met in some rounds";
        }
        return isMetBy(ratios.median()) ? "met" : "missed";
    }

    private boolean isMetBy(double measured) {
        return BenchSample.isRate(figure) ? measured >= ratio : measured <= ratio;
    }
}
