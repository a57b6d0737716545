package io.lograft.bench.report;

import java.util.Optional;
import java.util.stream.DoubleStream;

/**
 * Which of two systems wins a figure, if both have Kafka's client. It goes by the ratios within each round, so a
 * machine that changes its speed between rounds does not hide a lead.
 */
enum BenchVerdict {
    LOGRAFT("Lograft"),
    LEVEL("level"),
    KAFKA("Kafka");

    /** On a shared machine, a difference below a tenth is noise. */
    private static final double LEAD_MIN = 1.1;

    /** A winner has won this share of the rounds: all of three, or four of five. */
    private static final double WON_SHARE_MIN = 0.75;

    final String word;

    BenchVerdict(String word) {
        this.word = word;
    }

    /** Compares Lograft with Kafka as it comes. Empty only if there is nothing to compare. */
    static Optional<BenchVerdict> of(BenchResults results, String caseName, String figure) {
        double[] leads = DoubleStream.of(results.ratios(caseName, BenchSample.KAFKA_CLIENT, BenchSample.KAFKA, figure))
                .map(ratio -> BenchSample.isRate(figure) ? ratio : 1 / ratio)
                .toArray();
        // A failure of Kafka is more likely one of the benchmark, so it does not count in the same way.
        if (results.hasFailed(caseName, BenchSample.KAFKA_CLIENT)
                && results.of(caseName, BenchSample.KAFKA, figure).isPresent()) {
            return Optional.of(KAFKA);
        }
        if (leads.length == 0) {
            return Optional.empty();
        }
        // The figure of a system that did not keep up describes only the records that it delivered.
        boolean isKafkaBehind = results.isBehind(caseName, BenchSample.KAFKA);
        if (results.isBehind(caseName, BenchSample.KAFKA_CLIENT)) {
            return Optional.of(isKafkaBehind ? LEVEL : KAFKA);
        }
        if (isKafkaBehind || wins(leads)) {
            return Optional.of(LOGRAFT);
        }
        return Optional.of(wins(DoubleStream.of(leads).map(lead -> 1 / lead).toArray()) ? KAFKA : LEVEL);
    }

    private static boolean wins(double[] leads) {
        return BenchMedianMinMax.of(leads).orElseThrow().median() >= LEAD_MIN
                && DoubleStream.of(leads).filter(lead -> lead > 1).count() >= WON_SHARE_MIN * leads.length;
    }
}
