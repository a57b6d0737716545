package io.lograft.bench.report;

import java.util.Locale;
import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.stream.DoubleStream;

/** The median, minimum and maximum of one benchmark metric over its rounds. */
public record BenchMedianMinMax(double median, double min, double max, int rounds) {
    static Optional<BenchMedianMinMax> of(double... values) {
        double[] sorted = DoubleStream.of(values).sorted().toArray();
        int count = sorted.length;
        return count == 0
                ? Optional.empty()
                : Optional.of(new BenchMedianMinMax(
                        (sorted[(count - 1) / 2] + sorted[count / 2]) / 2, sorted[0], sorted[count - 1], count));
    }

    /** Formats a value with about three significant digits. */
    public static String format(double value) {
        return String.format(
                Locale.ROOT, value >= 99.95 || value == 0 ? "%,.0f" : value >= 9.995 ? "%.1f" : "%.2f", value);
    }

    String text() {
        return text(BenchMedianMinMax::format);
    }

    String text(DoubleFunction<String> format) {
        return format.apply(median) + (rounds == 1 ? "" : " (" + format.apply(min) + "–" + format.apply(max) + ")");
    }
}
